/** Grape, a vector database that runs inside your program. */
module io.github.grapedb {
    requires static java.logging; // only on Android

    exports io.github.grapedb;
}
