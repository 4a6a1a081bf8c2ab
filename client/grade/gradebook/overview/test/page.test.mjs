// Run by TestClassPageInABrowser, which writes the pages.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {accessible, browse, phone, wide} from '../../../../../internal/viewer/browser/browse.mjs';

test('a class of 600 starts with what needs a look, and leads to the reports', () => browse('600.html', wide, '', 'table', async page => {
  assert.match(await page.locator('section').first().innerText(), /a dependency is missing \(60\)\. Grade again with --fetch/);
  assert.ok((await page.locator('thead').boundingBox()).y < wide.viewport.height);
  assert.deepEqual(await page.locator('#sets > details > summary').allInnerTexts(), ['money was lost (180)', 'not run (60)', 'every set passed (360)']);
  assert.equal(await page.locator('tbody [scope=row] a').count(), 600);
  assert.deepEqual((await page.locator('thead td').allInnerTexts()).slice(1, 3), ['540', '360']);
  assert.equal(await page.locator('img').count(), 0);
  await page.locator('.fail a').last().click();
  await page.waitForURL(/report.html#section-0$/);
}));

const column = (page, n) => page.locator(`tbody tr:visible > :nth-child(${n})`).allInnerTexts();

test('a student is found by name, by score and by mistake', () => browse('100.html', wide, '', 'table', async page => {
  await page.getByLabel('Name').fill('MULLER');
  assert.deepEqual(await column(page, 1), ['Müller 王']);
  await page.getByLabel('Name').fill('');
  await page.getByLabel('to', {exact: true}).fill('9.17');
  assert.deepEqual(await column(page, 2), Array(30).fill('9.17'), 'no score is not a low score');
  await page.getByLabel('to', {exact: true}).fill('');
  await page.getByLabel('Score from').fill('9.5');
  assert.equal(await page.locator('#shown').innerText(), '60 of 100 shown');
  await page.getByLabel('Score from').fill('');
  await page.getByLabel('First mistake').selectOption({label: 'not run'});
  assert.deepEqual(await column(page, 2), Array(10).fill('–'));
}));

test('the table is sorted by a click on a heading', () => browse('100.html', wide, '', 'table', async page => {
  const distinct = async n => [...new Set(await column(page, n))], sortBy = name => page.getByRole('button', {name}).click();
  assert.deepEqual((await column(page, 1)).slice(-94, -89), ['student-6', 'student-7', 'student-8', 'student-9', 'student-10']);
  await sortBy('Score');
  assert.deepEqual(await distinct(2), ['9.17', '10', '–']);
  await sortBy('Score');
  assert.deepEqual(await distinct(2), ['10', '9.17', '–']);
  await sortBy('First mistake');
  assert.deepEqual(await distinct(15), ['money was lost', 'not run', 'every set passed']);
}));

const ways = {'Back': page => page.goBack(), 'the link of the report': page => page.getByRole('link').click()};
for (const [way, leave] of Object.entries(ways)) {
  test(`after a look at a report, ${way} leads to the same list`, () => browse('100.html', wide, '', 'table', async page => {
    await page.getByRole('button', {name: 'Submission'}).click();
    await page.getByLabel('Name').fill('student 1');
    await page.getByLabel('Score from').fill('9');
    await page.getByLabel('First mistake').selectOption({label: 'money was lost'});
    const names = await column(page, 1);
    assert.deepEqual(names.slice(0, 2), ['student-91', 'student-81']);
    await page.locator('tbody tr:visible th a').first().click();
    await page.waitForURL(/report\.html$/);
    await leave(page);
    await page.waitForURL(/100\.html$/);
    await page.locator('#filters').waitFor();
    assert.deepEqual(await column(page, 1), names);
    assert.equal(await page.getByLabel('Name').inputValue(), 'student 1');
    assert.equal(await page.locator('[aria-sort=descending]').innerText(), 'Submission');
  }));
}

test('on a phone the names stay in view beside the marks', () => browse('10.html', phone, '', 'table', async page => {
  await page.locator('.scroll').evaluate(table => { table.scrollIntoView(); table.scrollLeft = 250; });
  const names = await page.locator('tbody th').evaluateAll(cells => cells.map(cell => {
    const {left, right} = cell.getBoundingClientRect();
    return left >= 0 && right < innerWidth / 2;
  }));
  assert.deepEqual(names, Array(10).fill(true));
  await page.locator('tbody th a').last().tap(); // nothing covers it
  await page.waitForURL(/report\.html$/);
}));

test('without JavaScript the table is whole, and offers nothing that does not work', () => browse('100.html', {...wide, javaScriptEnabled: false}, '', 'table', async page => {
  assert.equal((await column(page, 1)).length, 100);
  assert.equal(await page.locator('input:visible, select:visible, button').count(), 0);
}));

for (const [name, options] of Object.entries({wide, 'dark phone': {...phone, colorScheme: 'dark'}})) {
  test(`accessible: ${name}`, () => browse('10.html', {...options, bypassCSP: true}, '', 'table', page => accessible(page, name, 'main')));
}
