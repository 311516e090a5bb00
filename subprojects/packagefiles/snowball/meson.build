project('grape-snowball', version: '2.2.0', license: 'BSD-3-Clause')

upstream = 'snowball-2.2.0'
languages = ['arabic', 'armenian', 'basque', 'catalan', 'danish', 'dutch', 'english', 'finnish', 'french', 'german',
  'greek', 'hindi', 'hungarian', 'indonesian', 'irish', 'italian', 'lithuanian', 'nepali', 'norwegian', 'portuguese',
  'romanian', 'russian', 'serbian', 'spanish', 'swedish', 'tamil', 'turkish', 'yiddish']

# Snowball's compiler translates the algorithm of each language to C.
compiler_sources = []
foreach name : ['analyser', 'driver', 'generator', 'space', 'tokeniser']
  compiler_sources += files(upstream / 'compiler' / name + '.c')
endforeach
compiler_args = ['-w', '-O0', '-g0']
foreach name : ['ADA', 'CSHARP', 'GO', 'JAVA', 'JS', 'PASCAL', 'PYTHON', 'RUST']
  compiler_args += '-DDISABLE_' + name
endforeach
add_languages('c', native: true)
compiler = executable('snowball', compiler_sources,
  native: true,
  c_args: compiler_args,
  override_options: ['c_std=gnu11', 'unity=off', 'b_sanitize=none', 'b_lto=false'],
)

sources = files(upstream / 'runtime/api.c', upstream / 'runtime/utilities.c')
entries = []
foreach language : languages
  sources += custom_target('stem_' + language,
    input: upstream / 'algorithms' / language + '.sbl',
    output: [language + '.c', language + '.h'],
    command: [compiler, '@INPUT@', '-utf8', '-eprefix', language + '_', '-o', '@OUTDIR@' / language],
  )
  entries += 'X(' + language + ')'
endforeach
configure_file(input: 'modules.h.in', output: 'modules.h', configuration: {'LANGUAGES': ' '.join(entries)})
sources += configure_file(input: upstream / 'libstemmer/libstemmer_c.in', output: 'libstemmer.c',
  configuration: {'MODULES_H': 'modules.h'})

headers = include_directories(upstream / 'include', is_system: true)
includes = include_directories(upstream / 'runtime')
