from flask import Flask, redirect, session, url_for

app = Flask(__name__)
app.secret_key = 'x'


@app.get('/')
def start():
    action = url_for('go', _external=True)
    return f'<form method=post action={action}><button>Go</button></form>' + session.get('told', 'waiting')


@app.post('/go')
def go():
    session['told'] = 'Flask works'
    return redirect('/')
