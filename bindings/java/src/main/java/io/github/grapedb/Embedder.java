package io.github.grapedb;

import java.util.List;

/** Computes the vectors of texts, usually with a model; see {@link Database#registerEmbedder}.
 *
 *  <p>It is called on the thread of the request, or on threads of the library for asynchronous calls,
 *  possibly on several at the same time. */
@FunctionalInterface
public interface Embedder {
    /** Returns a vector for each text. All of them have the same length. */
    float[][] embed(List<String> texts) throws Exception;

    /** Does the same for texts that are searched for. Many models need another prefix for these. */
    default float[][] embedQueries(List<String> texts) throws Exception {
        return embed(texts);
    }

    /** Whether the call that needs the texts has been stopped, for example by an interruption. A slow
     *  embedder asks between its steps, and then returns; its result is ignored. It works only on the thread
     *  on which the embedder was called. */
    static boolean isStopped() {
        return Native.isStopped();
    }
}
