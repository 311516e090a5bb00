project('grape-utf8proc', version: '2.8.0', license: 'MIT')

headers = include_directories('utf8proc-2.8.0', is_system: true)
header_args = ['-DUTF8PROC_STATIC']
sources = files('utf8proc-2.8.0/utf8proc.c')
