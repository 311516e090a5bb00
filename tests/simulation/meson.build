# The simulator of clusters. Each run of the test uses new seeds, and prints them.
world_lib = static_library('grape_world', 'oracle.cc', 'recovery.cc', 'scenario.cc', 'world.cc',
  include_directories: root_inc,
  dependencies: cluster_dep,
  implicit_include_directories: false,
)
world_dep = declare_dependency(link_with: world_lib, dependencies: cluster_dep)
simulate = executable('simulate', 'simulate.cc',
  dependencies: world_dep,
  implicit_include_directories: false,
)
simulate_at_scale = executable('simulate_at_scale', 'simulate_at_scale.cc',
  dependencies: [world_dep, link_dep],
  implicit_include_directories: false,
)
test('simulation', simulate, args: ['0', '20', '5'], suite: ['server', 'slow'], timeout: 300)
test('simulation_at_scale', simulate_at_scale, args: ['12', '96'], suite: ['server', 'slow'], timeout: 120)
test('planted_faults', find_program('python3'), args: [files('planted_faults.py'), '--check'], suite: 'tree')
