from fastapi import FastAPI, Request
from fastapi.responses import HTMLResponse, RedirectResponse

app = FastAPI()


@app.get('/', response_class=HTMLResponse)
def start(request: Request):
    return f'<form method=post action={request.url_for("go")}><button>Go</button></form>waiting'


@app.post('/go')
def go(request: Request):
    return RedirectResponse(request.url_for('done'), 303)


@app.get('/done', response_class=HTMLResponse)
def done():
    return 'FastAPI works'
