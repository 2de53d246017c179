apiVersion: v2
name: atelier
description: RStudio, Jupyter and VS Code sessions and batch jobs in the browser, each in a pod of its own
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.20.0-0'
keywords: [workbench, jupyter, rstudio, vscode]
