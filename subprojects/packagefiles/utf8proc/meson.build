project('grape-utf8proc', version: '2.8.0', license: 'MIT')

upstream = 'utf8proc-2.8.0'
headers = include_directories(upstream, is_system: true)
header_args = ['-DUTF8PROC_STATIC']
sources = files(upstream / 'utf8proc.c')
