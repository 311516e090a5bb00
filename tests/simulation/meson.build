# The simulator of clusters. Each run of the test uses new seeds, and prints them.
world_lib = static_library('grape_world', 'fiber.cc', 'oracle.cc', 'recovery.cc', 'regions.cc', 'scenario.cc',
  'world.cc',
  dependencies: cluster_dep,
  kwargs: test_unit,
)
world_dep = declare_dependency(link_with: world_lib, dependencies: cluster_dep)
simulate = executable('simulate', 'simulate.cc',
  dependencies: world_dep,
  kwargs: test_unit,
)
simulate_at_scale = executable('simulate_at_scale', 'simulate_at_scale.cc',
  dependencies: world_dep,
  kwargs: test_unit,
)
test('simulation', simulate, args: ['0', '20', '5'], suite: ['server', 'slow', 'extra'], timeout: 300)
test('simulation_at_scale', simulate_at_scale, args: ['12', '96'], suite: ['server', 'slow', 'extra'], timeout: 120)
test('planted_faults', find_program('python3'), args: [files('planted_faults.py'), '--check'], suite: 'tree')
