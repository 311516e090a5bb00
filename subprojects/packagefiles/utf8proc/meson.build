project('grape-utf8proc', version: '2.8.0', license: 'MIT')

upstream = 'utf8proc-2.8.0'
headers = include_directories(upstream, is_system: true)
header_args = ['-DUTF8PROC_STATIC']
sources = files(upstream / 'utf8proc.c')
small_sources = custom_target('utf8proc_packed', output: 'packed.c',
  command: [find_program('pack.py'), meson.current_source_dir() / upstream, '@OUTPUT@'],
)
includes = include_directories('.')
