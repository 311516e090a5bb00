project('grape-json-c', version: '0.18', license: 'MIT')

upstream = 'json-c-json-c-0.18-20240915'
subdir('json-c')
headers = include_directories('.', 'json-c', upstream, is_system: true)
sources = []
foreach name : ['arraylist', 'debug', 'json_object', 'json_tokener', 'json_util', 'linkhash', 'printbuf',
                'random_seed', 'strerror_override']
  sources += files(upstream / name + '.c')
endforeach
args = ['-D_GNU_SOURCE'] + (host_machine.system() == 'windows' ? ['-DWIN32'] : [])
