// Sorts and filters the table of submissions. Without this script, the table has all of them by name.
const byId = id => document.getElementById(id);
const body = document.querySelector('#sets tbody'), rows = [...body.rows];
const collator = new Intl.Collator(undefined, {numeric: true});

/** Makes "müller" and "Muller" the same. */
const plain = text => text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

function filter() {
  const words = plain(byId('find').value).split(/\s+/), mistake = byId('mistake').value;
  const least = byId('least').valueAsNumber, most = byId('most').valueAsNumber;
  const anyScore = Number.isNaN(least) && Number.isNaN(most);
  for (const row of rows) {
    const name = plain(row.cells[0].textContent), score = parseFloat(row.dataset.score);
    const inRange = !Number.isNaN(score) && !(score < least) && !(score > most); // an empty limit excludes nothing
    const fits = [words.every(word => name.includes(word)), anyScore || inRange, ['', row.dataset.mistake].includes(mistake)];
    row.hidden = fits.includes(false);
  }
  byId('shown').textContent = `${rows.filter(row => !row.hidden).length} of ${rows.length} shown`;
}

/** Compares two rows in a column. No score is not zero: such rows come last in both directions. */
function compare(a, b, key, direction) {
  const x = a.dataset[key], y = b.dataset[key];
  if (x === '' || y === '') return (x === '') - (y === '');
  return direction * (key === 'name' ? collator.compare(x, y) : x - y);
}

function sortBy(heading) {
  const reverse = heading.ariaSort === 'ascending';
  document.querySelector('[aria-sort]')?.removeAttribute('aria-sort');
  heading.ariaSort = reverse ? 'descending' : 'ascending';
  body.append(...rows.toSorted((a, b) => compare(a, b, heading.dataset.sort, reverse ? -1 : 1)));
}

for (const heading of document.querySelectorAll('[data-sort]')) {
  const button = document.createElement('button');
  button.append(...heading.childNodes);
  button.addEventListener('click', () => sortBy(heading));
  heading.append(button);
}
sortBy(document.querySelector('[data-sort=name]'));
byId('filters').hidden = false;
byId('filters').addEventListener('input', filter);
addEventListener('pageshow', filter); // after Back, the browser has filled in the fields again
