// Run by TestPage, which writes the pages.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {accessible, browse, phone, wide} from '../../../../../../internal/viewer/browser/browse.mjs';

test('a class of 600 starts with what needs a look, and leads to the reports', () => browse('600.html', wide, '', 'table', async page => {
  assert.match(await page.locator('section').first().innerText(), /a dependency is missing \(60\)\. Grade again with --fetch/);
  assert.ok((await page.locator('thead').boundingBox()).y < wide.viewport.height);
  assert.deepEqual(await page.locator('[scope=rowgroup]').allInnerTexts(), ['money was lost (180)', 'not run (60)', 'every set passed (360)']);
  assert.equal(await page.locator('tbody [scope=row] a').count(), 600);
  assert.deepEqual((await page.locator('thead td').allInnerTexts()).slice(1, 3), ['540', '360']);
  assert.equal(await page.locator('img').count(), 0);
  await page.locator('.fail a').last().click();
  await page.waitForURL(/report.html#section-0$/);
}));

for (const [name, options] of Object.entries({wide, 'dark phone': {...phone, colorScheme: 'dark'}})) {
  test(`accessible: ${name}`, () => browse('10.html', {...options, bypassCSP: true}, '', 'table', page => accessible(page, name, 'main')));
}
