// Column: reads an array of Arrow's C data interface. It checks the types and the numbers of
// buffers and children, but must trust their contents, because the interface has no sizes of
// buffers. Immutable; the array and its schema must outlive it.
#pragma once

#include <cstring>
#include <string>
#include <vector>

#include "capi/include/grape/arrow.h"
#include "core/base/json.h"

namespace grape::capi::arrow {

class Column {
  public:
    // Returns the columns of a batch, whose rows begin at `batch->offset`.
    static base::Result<std::vector<Column>> of_batch(const ArrowSchema* schema,
                                                      const ArrowArray* batch);

    std::string_view name() const { return schema_->name != nullptr ? schema_->name : ""; }
    bool is_null(int64_t row) const;
    // Errors name the column and the row.
    base::Status write(int64_t row, base::JsonWriter& out) const;

    base::Status write_id(int64_t row, base::JsonWriter& out) const;

    // Returns null unless the values are lists of numbers.
    const Column* numbers() const;
    // Returns the rows of numbers() that belong to a list.
    std::pair<int64_t, int64_t> range(int64_t row) const;
    // These are for numbers(). The type is 0 unless a blob can have it.
    uint32_t blob_type() const;
    const void* address(int64_t row) const;
    double real(int64_t row) const;
    bool may_have_nulls() const { return array_->null_count != 0 && array_->buffers[0] != nullptr; }

  private:
    enum class Kind : uint8_t {
        null,
        boolean,
        integer,
        unsigned_integer,
        real,
        decimal,
        text,
        text_view,
        uuid,
        date,
        time,
        timestamp,
        list,
        list_view,
        fixed_list,
        map,
        record,
        runs,
        other
    };

    static base::Result<Column> open(const ArrowSchema* schema, const ArrowArray* array, int depth);
    void read_format(std::string_view format);
    bool has_its_parts() const;
    template <typename Value>
    Value at(int64_t row) const {
        Value value;
        std::memcpy(&value, address(row), sizeof(value));
        return value;
    }
    int64_t integer(int64_t row) const;
    std::string decimal(int64_t row) const;
    void look_for_huge_integers(int64_t row);
    int64_t run_of(int64_t row) const;
    std::string_view text(int64_t row) const;
    base::Status write_value(int64_t row, base::JsonWriter& out) const;
    base::Status write_scalar(int64_t row, base::JsonWriter& out) const;
    base::Status write_text(int64_t row, base::JsonWriter& out) const;
    base::Status write_map(int64_t row, base::JsonWriter& out) const;

    const ArrowSchema* schema_ = nullptr;
    const ArrowArray* array_ = nullptr;
    Kind kind_ = Kind::other;
    int64_t width_ = 0;      // the bytes of a value or an offset
    int64_t parameter_ = 0;  // the size of a list, the scale of a decimal, or units per second
    bool has_zone_ = false, is_json_ = false;
    bool has_whole_decimals_ = false;  // in this column or in a child
    bool are_decimals_texts_ = false;
    std::vector<Column> children_;  // or the values of a dictionary
};

}  // namespace grape::capi::arrow
