project('grape-yyjson', version: '0.10.0', license: 'MIT')

upstream = 'ibireme-yyjson-a963bbe/src'
headers = include_directories(upstream, is_system: true)
# Otherwise its functions would be visible outside the library.
header_args = ['-Dyyjson_api=']
# Grape only reads standard JSON with it.
args = ['-DYYJSON_DISABLE_WRITER=1', '-DYYJSON_DISABLE_UTILS=1', '-DYYJSON_DISABLE_NON_STANDARD=1']
sources = files(upstream / 'yyjson.c')
