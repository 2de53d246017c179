import panel

told = panel.pane.Markdown('waiting')
go = panel.widgets.Button(name='Go', on_click=lambda _: told.param.update(object='It works'))
panel.Column(go, told).servable()
