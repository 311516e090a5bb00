/** Converts the results of embedders. */
import type { Embed } from './connection.js';
import type { DenseVector } from './values.js';

/** What an embedder knows about its texts. */
export interface EmbedContext {
  /** Whether the texts are searched for; otherwise they are stored. Many models distinguish them. */
  isQuery: boolean;
  /** `options` of the texts in the request. */
  options: Record<string, any>;
}

/** Returns a vector for each text. */
export type Embedder = (texts: string[], context: EmbedContext) =>
  Promise<readonly DenseVector[]> | readonly DenseVector[];

/** Returns a function that puts the vectors of an embedder into one array. */
export function flattened(embedder: Embedder): Embed {
  return async (texts, isQuery, options) => {
    const vectors = await embedder([...texts], { isQuery, options });
    const dim = vectors[0]?.length ?? 0;
    if (vectors.length !== texts.length) {
      throw new Error(`the embedder returned ${vectors.length} vectors for ${texts.length} texts`);
    }
    if (!vectors.every((vector) => vector.length === dim)) {
      throw new Error('the embedder returned vectors of different lengths');
    }
    const all = new Float32Array(dim * texts.length);
    vectors.forEach((vector, row) => all.set(vector, row * dim));
    return all;
  };
}
