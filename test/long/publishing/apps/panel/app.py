import panel

told = panel.widgets.StaticText(value='waiting')
go = panel.widgets.Button(name='Go', on_click=lambda _: told.param.update(value='It works'))
panel.Column(go, told).servable()
