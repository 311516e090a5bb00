// Projects vectors to two dimensions, by their first two principal components.

const ITERATIONS = 20;

const dot = (a, b) => a.reduce((sum, value, i) => sum + value * b[i], 0);

// Returns the coordinate of each row along the direction in which the rows vary most, and removes that
// direction from them.
function takeComponent(rows) {
  let direction = rows[0].map(() => Math.random() - 0.5);
  for (let i = 0; i < ITERATIONS; i++) {
    const next = direction.map(() => 0);
    for (const row of rows) {
      const weight = dot(row, direction);
      row.forEach((value, j) => { next[j] += weight * value; });
    }
    const length = Math.sqrt(dot(next, next)) || 1;
    direction = next.map((value) => value / length);
  }
  return rows.map((row) => {
    const coordinate = dot(row, direction);
    direction.forEach((value, j) => { row[j] -= coordinate * value; });
    return coordinate;
  });
}

// Returns [x, y] between -1 and 1 for each vector.
export function project(vectors) {
  const mean = vectors[0].map((_, j) => vectors.reduce((sum, each) => sum + each[j], 0) / vectors.length);
  const rows = vectors.map((each) => each.map((value, j) => value - mean[j]));
  const xs = takeComponent(rows), ys = takeComponent(rows);
  const extent = Math.max(...xs.map(Math.abs), ...ys.map(Math.abs)) || 1;
  return xs.map((x, i) => [x / extent, ys[i] / extent]);
}
