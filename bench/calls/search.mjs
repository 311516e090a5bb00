// Measures searches in Node.js, for run.sh. With the argument `sync`, measures searchSync().
import { open } from 'grapedb';

const rounds = 40, calls = 5000;
const isSync = process.argv[2] === 'sync';
const db = await open('calls.grape');
const points = db.collection('points');
const query = new Float32Array(128);
query[0] = 1;
let best = Infinity;
for (let round = 0; round < rounds; round++) {
  const start = performance.now();
  for (let call = 0; call < calls; call++) {
    if (isSync) points.searchSync(query, { limit: 10, with_payload: false });
    else await points.search(query, { limit: 10, with_payload: false });
  }
  best = Math.min(best, performance.now() - start);
}
console.log(best * 1e3 / calls);
await db.close();
