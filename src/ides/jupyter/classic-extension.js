// Runs in the pages of Notebook 6, which has other extensions than its successors.
define(() => ({
  load_ipython_extension() {
    const link = document.createElement('a')
    link.href = '/'
    link.target = 'atelier-home'
    link.textContent = 'My Sessions'
    link.className = 'btn btn-default btn-sm navbar-btn pull-right'
    document.getElementById('header-container')?.append(link)
  },
}))
