# A library of its own, so that a test can replace it by stemmer_absent.cc.
stemmer_absent = files('stemmer_absent.cc')
stemmer_lib = static_library('grape_stemmer', has_stemmers ? files('stemmer.cc') : stemmer_absent,
  include_directories: root_inc,
  dependencies: [base_dep, snowball_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)

# Tokenisers.
index_text_lib = static_library('grape_index_text',
  'bm25_vector.cc', 'languages.cc', 'letters.cc', 'multilingual.cc', 'qdrant_stems.cc',
  'stopwords.cc', 'tokenizer.cc', 'unicode.cc',
  include_directories: root_inc,
  dependencies: [base_dep, utf8proc_dep],
  link_with: stemmer_lib,
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
index_text_dep = declare_dependency(link_with: index_text_lib, include_directories: root_inc,
  dependencies: base_dep)
