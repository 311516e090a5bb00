// Restores the tables that pack.py has packed, when utf8proc first uses one of them.
#include <pthread.h>

#define COUNT(array) (sizeof(array) / sizeof(*(array)))

static void unpack_tables(void) {
    for (size_t i = 0; i < COUNT(stage1table); ++i) stage1table[i] = take(stage1table_columns);
    for (size_t i = 0; i < COUNT(stage2table); ++i) stage2table[i] = take(stage2table_columns);
    for (size_t i = 0; i < COUNT(properties); ++i) {
        int v[17];
        _Static_assert(COUNT(v) == COUNT(properties_columns), "utf8proc has other properties");
        for (size_t k = 0; k < COUNT(v); ++k) v[k] = take(&properties_columns[k]);
        properties[i] =
            (utf8proc_property_t){v[0], v[1],  v[2],  v[3],  v[4],  v[5],  v[6],  v[7], v[8],
                                  v[9], v[10], v[11], v[12], v[13], v[14], v[15], v[16]};
    }
}

static pthread_once_t once = PTHREAD_ONCE_INIT;
#define UNPACKED(table) (pthread_once(&once, unpack_tables), table)
#define utf8proc_stage1table UNPACKED(stage1table)
#define utf8proc_stage2table UNPACKED(stage2table)
#define utf8proc_properties UNPACKED(properties)
