from shiny.express import input, render, ui

ui.input_action_button('go', 'Go')


@render.text
def told():
    return 'It works' if input.go() else 'waiting'
