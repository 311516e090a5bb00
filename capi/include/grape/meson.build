# Projects that contain Grape include <grape/grape.hpp>, as with an installed copy.
configure_file(input: '../../../bindings/cpp/grape.hpp', output: 'grape.hpp', copy: true)
