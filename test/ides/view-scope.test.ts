import t from 'tap'
import { findPageFolder, findPart } from '../../src/ides/view-scope.ts'

t.test('the folder of a page is the one that the IDE serves it from', async (t) => {
  for (const [url, folder] of [
    ['/files/my%20lab/report.HTML?a=/b/', '/files/my lab/'],
    ['/rmd_output/1/', '/rmd_output/1/'],
    ['/files/lab%2Freport.html', '/files/lab/'],
    ['/files/lab%252Freport.html', undefined],
    ['/files/lab%5Creport.html', undefined],
    ['/files/lab/data.csv', undefined],
  ] as const) {
    t.equal(findPageFolder(url), folder, url)
  }
})

t.test(
  'a page gets pictures and scripts of its folder and of libraries, and no data',
  async (t) => {
    for (const [url, expected] of [
      ['/files/site/posts/a_files/plot.png?v=1', 'shown 3'],
      ['/files/site/posts/map.html', 'shown 3'],
      ['/files/site/posts/a_files/widget.js', 'readable 3'],
      ['/files/site/site_libs/icons.woff', 'readable 2'],
      ['/files/site/posts/data.csv', undefined],
      ['/files/site/posts/data.csv?.png', undefined],
      ['/files/site/posts/data.csv%3F.png', undefined],
      ['/files/site/posts/a.constructor', undefined],
      ['/files/site/posts/.config/a.js', undefined],
      ['/files/site/posts/%252e%252e/plot.png', undefined],
      ['/files/site/posts-private/plot.png', undefined],
      ['/files/site/plot.png', undefined],
      ['/files/other/lib/a.js', undefined],
      ['/lib/a.js', undefined],
    ] as const) {
      const part = findPart('/files/site/posts/', url)
      t.equal(part && `${part.isReadable ? 'readable' : 'shown'} ${part.depth}`, expected, url)
    }
  },
)
