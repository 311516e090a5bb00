embed_sources = files('bm25_embedder.cc', 'documents.cc', 'models.cc')
