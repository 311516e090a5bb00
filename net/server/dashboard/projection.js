// Projects vectors to two dimensions, by their first two principal components.

const ITERATIONS = 20;

const dot = (a, b) => a.reduce((sum, value, i) => sum + value * b[i], 0);

// Returns the direction in which the rows vary most, and removes that direction from them.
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
  for (const row of rows) {
    const coordinate = dot(row, direction);
    direction.forEach((value, j) => { row[j] -= coordinate * value; });
  }
  return direction;
}

// Returns a function that gives [x, y] for any vector, also for one outside of the sample.
export function fitProjection(sample) {
  const mean = sample[0].map((_, j) => sample.reduce((sum, each) => sum + each[j], 0) / sample.length);
  const centre = (vector) => vector.map((value, j) => value - mean[j]);
  const rows = sample.map(centre);
  const directions = [takeComponent(rows), takeComponent(rows)];
  return (vector) => directions.map((direction) => dot(centre(vector), direction));
}

// Scales both axes by the same factor, so that all locations are between -1 and 1.
export function normalise(locations) {
  const [xs, ys] = [0, 1].map((axis) => locations.map((each) => each[axis]));
  const [left, right, low, high] = [Math.min(...xs), Math.max(...xs), Math.min(...ys), Math.max(...ys)];
  const extent = Math.max(right - left, high - low) || 1;
  return locations.map(([x, y]) => [(2 * x - left - right) / extent, (2 * y - low - high) / extent]);
}
