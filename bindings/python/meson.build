# The Python package, which is built and installed as a folder `grapedb` with its own libgrape.so and the
# command `grape`. The build folder has the same layout, so that tests can import the package from there.
python = import('python').find_installation(pure: false)
fs = import('fs')

# In a cross build, `python` is that of the build machine, and only gives the layout. Properties of the cross file
# name the folder with the target's Python.h (python_include) and, for Windows, its python3.dll (python_library).
python_include = meson.get_external_property('python_include', '')
python_library = meson.get_external_property('python_library', '')
is_windows_package = host_machine.system() == 'windows'
if is_windows_package and meson.is_cross_build() and '' in [python_include, python_library]
  error('the Python package for Windows needs the properties python_include and python_library in the cross file')
elif is_windows_package and python_library == ''
  python_library = python.get_variable('installed_base') / 'python3.dll'
endif
if python_include == ''
  python_headers = python.dependency().partial_dependency(compile_args: true, includes: true).as_system()
else
  python_headers = declare_dependency(compile_args: '-isystem' + python_include)
endif

make_async = files('make_async.py')
native_sources = files('native/arrow.cc', 'native/blobs.cc', 'native/buffer.cc', 'native/database.cc',
  'native/json.cc', 'native/module.cc', 'native/payload.cc', 'native/points.cc', 'native/search.cc', 'native/table.cc')
install_data('grapedb_command.py', install_dir: python.get_install_dir(), install_tag: 'python-runtime')
package_parent = meson.current_build_dir()
subdir('grapedb')
