# Android's build tools read this. Native code finds these classes and their members by name.
-keep class io.github.grapedb.Native, io.github.grapedb.Columns, io.github.grapedb.Columns$VectorColumn { *; }
-keep class io.github.grapedb.Embedder, io.github.grapedb.GrapeException, io.github.grapedb.Progress, io.github.grapedb.Submitted
