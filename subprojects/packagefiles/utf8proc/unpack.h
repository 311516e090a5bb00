// Reads the columns of numbers that pack.py has packed.
//
// A column is a list of runs of equal steps. A run is the varint 2 * step, or 2 * step + 1 followed
// by its length. Step 0 gives UINT16_MAX. The steps 1, 2, 3, 4 and so on give the last other number
// plus 0, -1, 1, -2 and so on.
#pragma once

#include <pthread.h>
#include <stdint.h>

typedef struct {
    const unsigned char* at;
    int step, left, last;
} Column;

static inline int take_varint(Column* column) {
    for (int number = 0, shift = 0;; shift += 7) {
        const int byte = *column->at++;
        number |= (byte & 127) << shift;
        if (byte < 128) return number;
    }
}

static inline int take(Column* column) {
    if (column->left == 0) {
        const int run = take_varint(column);
        column->step = run / 2;
        column->left = run % 2 == 0 ? 1 : take_varint(column);
    }
    --column->left;
    if (column->step == 0) return UINT16_MAX;
    column->last += column->step % 2 == 0 ? -column->step / 2 : column->step / 2;
    return column->last;
}

static inline void take_row(Column* columns, int count, int* row) {
    for (int i = 0; i < count; ++i) row[i] = take(&columns[i]);
}
