// grape.hpp: the C++ interface of Grape, for C++17 and later. It wraps grape.h, which describes the
// database in detail.
//
//     #include <grape/grape.hpp>
//     #include <iostream>
//
//     int main() {
//         grape::Database db = grape::Database::open("my.grape").value();
//         db.create_collection("places", 3, grape::Distance::cosine, grape::if_not_exists).value();
//         const std::vector<float> vectors = {1, 0, 0, 0, 1, 0};
//         const std::vector<std::string> payloads = {R"({"name": "east", "year": 1995})",
//                                                    R"({"name": "north", "year": 1985})"};
//         db.upsert("places", {1, 2}, vectors, 3, payloads).value();
//
//         grape::SearchOptions options;
//         options.limit = 5;
//         options.filter.must(grape::field("year") >= 1990);
//         options.payload = true;
//         for (const grape::Hit& hit : db.search("places", {0.9f, 0.1f, 0}, options).value()) {
//             std::cout << hit.id << " " << hit.score << " " << hit.payload << "\n";
//         }
//     }
//
// In C++20, the options fit into the call:
//
//     db.search("places", vector, {.limit = 5, .filter = grape::Filter().must(...)})
//
// Functions that can fail return a Result: a value or an Error. Result::value() throws an exception
// if there is no value; no other function throws exceptions of its own.
//
// Any number of threads can use a Database at the same time, except to move or close it.
#ifndef GRAPE_GRAPE_HPP
#define GRAPE_GRAPE_HPP

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <locale>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#if __has_include(<grape/grape.h>)
#include <grape/grape.h>
#else
#include "grape.h"
#endif

namespace grape {

// --- results ---

// Why a call failed.
struct Error {
    grape_status status = GRAPE_OK;
    std::string message;
    std::int32_t detail = GRAPE_DETAIL_NONE;  // what does not exist or exists already
    std::string reason = {};                  // see grape_error_reason()
    std::string field = {};                   // see grape_error_field()

    const char* name() const { return grape_status_name(status); }
    bool retryable() const { return grape_status_retryable(status) != 0; }
};

// Thrown by Result::value().
class Exception : public std::runtime_error {
  public:
    explicit Exception(const Error& error)
        : std::runtime_error(std::string(error.name()) + ": " + error.message), error_(error) {}
    const Error& error() const { return error_; }

  private:
    Error error_;
};

// The value of a Result that has no other value.
struct Done {};

// A value or an Error.
template <typename T>
class [[nodiscard]] Result {
  public:
    Result(T value) : value_(std::move(value)) {}
    Result(Error error) : error_(std::move(error)) {}

    bool ok() const { return value_.has_value(); }
    explicit operator bool() const { return ok(); }
    const Error& error() const { return error_; }

    // Returns the value. If there is none, throws an Exception; in programs that are compiled
    // without exceptions, prints the error and aborts. The operators do the same.
    T& value() & {
        require_value();
        return *value_;
    }
    const T& value() const& {
        require_value();
        return *value_;
    }
    T value() && {
        require_value();
        return std::move(*value_);
    }
    T value_or(T other) && { return ok() ? std::move(*value_) : std::move(other); }
    T* operator->() { return &value(); }
    const T* operator->() const { return &value(); }
    T& operator*() & { return value(); }
    const T& operator*() const& { return value(); }
    T operator*() && { return std::move(*this).value(); }

  private:
    void require_value() const {
        if (ok()) return;
#ifdef __cpp_exceptions
        throw Exception(error_);
#else
        std::fprintf(stderr, "%s: %s\n", error_.name(), error_.message.c_str());
        std::abort();
#endif
    }

    std::optional<T> value_;
    Error error_;
};

using Status = Result<Done>;

// --- arguments ---

// A borrowed array, created from a std::vector, std::array, std::span or a list in braces.
template <typename T>
class Slice {
  public:
    Slice() = default;
    Slice(const T* data, std::size_t size) : data_(data), size_(size) {}
    // Valid until the end of the full expression that contains the list.
    Slice(const std::initializer_list<T>& list) : size_(list.size()) { data_ = std::data(list); }
    template <typename Array, typename = decltype(std::declval<const Array&>().data())>
    Slice(const Array& array) : data_(array.data()), size_(array.size()) {}

    const T* data() const { return data_; }
    std::size_t size() const { return size_; }
    bool empty() const { return size_ == 0; }

  private:
    const T* data_ = nullptr;
    std::size_t size_ = 0;
};

enum class Distance : std::int32_t {
    cosine = GRAPE_COSINE,
    dot = GRAPE_DOT,
    euclid = GRAPE_EUCLID,
    manhattan = GRAPE_MANHATTAN,
    hamming = GRAPE_HAMMING,
};

enum class Durability : std::int32_t {
    full = GRAPE_DURABILITY_FULL,
    group = GRAPE_DURABILITY_GROUP,
    none = GRAPE_DURABILITY_NONE,
};

// Flags of Database::create_collection().
enum CreateFlags : std::uint32_t { if_not_exists = GRAPE_IF_NOT_EXISTS };

// --- filters ---

namespace detail {

inline std::string quote(std::string_view text) {
    constexpr char kDigits[] = "0123456789abcdef";
    std::string out = "\"";
    for (const char c : text) {
        const auto code = static_cast<unsigned char>(c);
        if (code < 0x20) {
            out += "\\u00";
            out += kDigits[code >> 4];
            out += kDigits[code & 15];
        } else {
            if (c == '"' || c == '\\') out += '\\';
            out += c;
        }
    }
    return out + '"';
}

// Converts a bool, a number or a string to JSON.
template <typename T>
std::string to_json(const T& value) {
    if constexpr (std::is_same_v<T, bool>) {
        return value ? "true" : "false";
    } else if constexpr (std::is_integral_v<T>) {
        return std::to_string(value);
    } else if constexpr (std::is_floating_point_v<T>) {
        std::ostringstream out;
        out.imbue(std::locale::classic());
        out.precision(17);  // enough to read back the same double
        out << value;
        return out.str();
    } else {
        return quote(value);
    }
}

}  // namespace detail

// A condition of a filter. docs/filters.md lists all conditions. field() creates the most common
// ones; write others as JSON: Condition(R"({"has_id": [1, 2]})").
class Condition {
  public:
    explicit Condition(std::string json) : json_(std::move(json)) {}
    const std::string& json() const { return json_; }

  private:
    std::string json_;
};

// Selects points by their payload. A filter without conditions matches all points. Filters can be
// nested: Filter().should(a).should(Filter().must(b).must_not(c)).
class Filter {
  public:
    // The points must match all of these conditions.
    Filter& must(const Condition& condition) { return add(must_, condition); }
    // The points must match at least one of these conditions. If none is added, all points match.
    Filter& should(const Condition& condition) { return add(should_, condition); }
    // The points must match none of these conditions.
    Filter& must_not(const Condition& condition) { return add(must_not_, condition); }

    std::string json() const {
        std::string out;
        write("must", must_, out);
        write("should", should_, out);
        write("must_not", must_not_, out);
        return "{" + out + "}";
    }
    operator Condition() const { return Condition(json()); }

  private:
    Filter& add(std::string& clause, const Condition& condition) {
        if (!clause.empty()) clause += ",";
        clause += condition.json();
        return *this;
    }
    static void write(const char* name, const std::string& clause, std::string& out) {
        if (clause.empty()) return;
        if (!out.empty()) out += ",";
        out += detail::quote(name) + ":[" + clause + "]";
    }

    std::string must_, should_, must_not_;
};

// A payload field, to create conditions: field("year") >= 1990. If the field is an array, one
// matching element is enough.
class Field {
  public:
    explicit Field(std::string_view path) : path_(detail::quote(path)) {}

    // The value is a number, a bool or a string.
    template <typename T>
    Condition operator==(const T& value) const {
        check_type<T>();
        const std::string json = detail::to_json(value);
        if (std::is_floating_point_v<T>) return check("range", "gte", json + ",\"lte\":" + json);
        return check("match", "value", json);
    }
    // Also matches points that do not have the field.
    template <typename T>
    Condition operator!=(const T& value) const {
        return Filter().must_not(*this == value);
    }
    template <typename T>
    Condition any_of(std::initializer_list<T> values) const {
        return any_of(std::vector<T>(values));
    }
    template <typename T>
    Condition any_of(const std::vector<T>& values) const {
        check_type<T>();
        std::string list;
        for (const T& value : values) list += (list.empty() ? "" : ",") + detail::to_json(value);
        return check("match", "any", "[" + list + "]");
    }
    // The value is a number, or a date as a string.
    template <typename T>
    Condition operator<(const T& value) const {
        return check("range", "lt", detail::to_json(value));
    }
    template <typename T>
    Condition operator<=(const T& value) const {
        return check("range", "lte", detail::to_json(value));
    }
    template <typename T>
    Condition operator>(const T& value) const {
        return check("range", "gt", detail::to_json(value));
    }
    template <typename T>
    Condition operator>=(const T& value) const {
        return check("range", "gte", detail::to_json(value));
    }
    // The field is missing, null or an empty array.
    Condition is_empty() const { return Condition("{\"is_empty\":{\"key\":" + path_ + "}}"); }

  private:
    template <typename T>
    static constexpr void check_type() {
        static_assert(!std::is_same_v<T, char>, "compare with a string instead of a character");
    }
    Condition check(const char* kind, const char* name, const std::string& value) const {
        return Condition("{\"key\":" + path_ + ",\"" + kind + "\":{\"" + name + "\":" + value +
                         "}}");
    }

    std::string path_;  // as JSON
};

// `path` is a path as described in docs/filters.md, for example "year" or "parts[].name".
inline Field field(std::string_view path) {
    return Field(path);
}

// --- searches ---

struct SearchOptions {
    std::size_t limit = 10;  // maximum number of points
    Filter filter = {};
    bool payload = false;  // return the payloads, too
};

struct Hit {
    std::uint64_t id = 0;
    float score = 0;
    std::string payload = {};  // a JSON object; empty unless SearchOptions::payload is set
};

// --- messages ---

// A reply. The bytes belong to this object and stay valid after the database is closed.
class Buffer {
  public:
    Buffer() = default;
    Buffer(Buffer&& other) noexcept : raw_(std::exchange(other.raw_, grape_buffer{})) {}
    Buffer& operator=(Buffer&& other) noexcept {
        std::swap(raw_, other.raw_);
        return *this;
    }
    ~Buffer() { grape_buffer_release(&raw_); }

    std::string_view view() const { return {raw_.data == nullptr ? "" : raw_.data, raw_.size}; }
    // For calls of the C interface. The buffer must be empty.
    grape_buffer* out() { return &raw_; }

  private:
    grape_buffer raw_ = {};
};

// Arrays that are passed next to a message. They are borrowed; grape_blob describes them. If the
// last row is incomplete, the blob gets `dim` 0, so that the request fails with GRAPE_E_INVALID.
inline grape_blob blob(Slice<float> values, std::uint32_t dim) {
    if (dim == 0 || values.size() % dim != 0) return {values.data(), 0, 0, GRAPE_F32, 0};
    return {values.data(), values.size() / dim, 0, GRAPE_F32, dim};
}
inline grape_blob uint8_blob(Slice<std::uint8_t> values, std::uint32_t dim) {
    if (dim == 0 || values.size() % dim != 0) return {values.data(), 0, 0, GRAPE_U8, 0};
    return {values.data(), values.size() / dim, 0, GRAPE_U8, dim};
}
inline grape_blob int8_blob(Slice<std::int8_t> values, std::uint32_t dim) {
    if (dim == 0 || values.size() % dim != 0) return {values.data(), 0, 0, GRAPE_I8, 0};
    return {values.data(), values.size() / dim, 0, GRAPE_I8, dim};
}
inline grape_blob blob(Slice<std::uint64_t> ids) {
    return {ids.data(), ids.size(), 0, GRAPE_U64, 1};
}

// --- databases ---

// grape_open_options in grape.h describes these options and their limits. 0 means the default.
struct OpenOptions {
    bool create_if_missing = true;
    bool in_memory = false;         // no files; the path must be empty
    bool background = true;         // flush and compact automatically
    bool automatic_indexes = true;  // create payload indexes for frequent filters
    bool shared = false;            // several processes use the directory at the same time
    Durability durability = Durability::full;
    std::uint32_t group_delay_ms = 0;
    std::uint32_t submit_threads_max = 0;
    std::uint32_t submit_waiting_max = 0;
    std::uint64_t memory_bytes_max = 0;
    // Receives log messages, possibly from several threads at the same time. It must not throw and
    // must not use the database.
    std::function<void(std::int32_t level, const char* message)> log;
    // Encrypts the database (docs/encryption.md). An empty string is an error.
    std::optional<std::string> key = {};
    bool warm_up = false;    // read all collections while opening
    bool read_only = false;  // write nothing; see GRAPE_OPEN_READ_ONLY
    // A folder or an s3:// address that gets all changes (docs/archive.md). Empty: none.
    std::string archive = {};
};

// The result of Database::health(); docs/reliability.md describes the report.
struct Health {
    std::int32_t level = 0;  // GRAPE_HEALTHY, GRAPE_HEALTH_WARNING or GRAPE_HEALTH_CRITICAL
    Buffer report;           // JSON
};

// grape_backup() in grape.h describes backups.
struct BackupOptions {
    std::string collection = {};  // copy only the collection with this name or alias; empty: all
    // Receives the number of copied points and of all points. Returns false to cancel the backup,
    // which then fails with GRAPE_E_CANCELLED. It must not throw.
    std::function<bool(std::uint64_t points_done, std::uint64_t points_total)> progress = {};
    // Encrypts the copy. By default, it is encrypted like the database.
    std::optional<std::string> key = {};
    bool one_file = false;  // write a snapshot file instead of a directory
};

// The texts of a request that a model turns into vectors.
struct Texts {
    std::vector<std::string_view> texts = {};  // all different
    bool is_query = false;  // to be searched for, not stored: many models need another prefix
    std::string_view options = {};  // a JSON object
};
using Vectors = std::vector<std::vector<float>>;
// Returns one vector for each text. It is called on the thread of the request, possibly on several
// at the same time. It may use the database, but must not close it. An exception makes the request
// fail.
using Embedder = std::function<Result<Vectors>(const Texts& texts)>;

// An open database. The destructor closes it.
class Database {
  public:
    static Result<Database> open(const std::string& path, const OpenOptions& options = {}) {
        if (has_zero(path)) return zero_byte("path");
        if (has_zero(options.key)) return zero_byte("key");
        grape_open_options raw = GRAPE_OPEN_OPTIONS_INIT;
        raw.key = text_of(options.key);
        if (has_zero(options.archive)) return zero_byte("archive");
        if (!options.archive.empty()) raw.archive = options.archive.c_str();
        if (options.warm_up) raw.flags |= GRAPE_OPEN_WARM_UP;
        if (options.read_only) raw.flags |= GRAPE_OPEN_READ_ONLY;
        if (!options.create_if_missing) raw.flags |= GRAPE_OPEN_MUST_EXIST;
        if (options.in_memory) raw.flags |= GRAPE_OPEN_IN_MEMORY;
        if (!options.background) raw.flags |= GRAPE_OPEN_NO_BACKGROUND;
        if (!options.automatic_indexes) raw.flags |= GRAPE_OPEN_NO_AUTOMATIC_INDEXES;
        if (options.shared) raw.flags |= GRAPE_OPEN_SHARED;
        raw.durability = static_cast<std::int32_t>(options.durability);
        raw.group_delay_ms = options.group_delay_ms;
        raw.submit_threads_max = options.submit_threads_max;
        raw.submit_waiting_max = options.submit_waiting_max;
        raw.memory_bytes_max = options.memory_bytes_max;
        if (options.log) set_log(options.log, raw);
        Failure failure;
        grape_db* db = nullptr;
        if (grape_open(path.c_str(), &raw, &db, failure.out()) < 0) return failure.error();
        return Database(db);
    }

    Database(Database&& other) noexcept : db_(std::exchange(other.db_, nullptr)) {}
    Database& operator=(Database&& other) noexcept {
        std::swap(db_, other.db_);
        return *this;
    }
    ~Database() { grape_close(db_, nullptr); }

    // Closes the database and returns the error that the destructor would ignore. Later calls
    // return GRAPE_E_CLOSED. Call this before you open the same directory again.
    Status close() {
        Failure failure;
        return failure.status(grape_close(db_, failure.out()));
    }
    Status flush() {
        Failure failure;
        return failure.status(grape_flush(db_, failure.out()));
    }
    Status release_memory() const {
        Failure failure;
        return failure.status(grape_release_memory(db_, failure.out()));
    }
    Result<Health> health() const {
        Failure failure;
        Health out;
        if (grape_health(db_, &out.level, out.report.out(), failure.out()) < 0)
            return failure.error();
        return out;
    }
    // Copies everything that is intact in a closed database to a new one, and returns a report in
    // JSON. With an empty `new_path`, only lists the damage.
    static Result<Buffer> salvage(const std::string& path, const std::string& new_path,
                                  const std::optional<std::string>& key = {}) {
        if (has_zero(path) || has_zero(new_path)) return zero_byte("path");
        if (has_zero(key)) return zero_byte("key");
        Failure failure;
        Buffer report;
        const grape_status status =
            grape_salvage(path.c_str(), new_path.empty() ? nullptr : new_path.c_str(), text_of(key),
                          report.out(), failure.out());
        if (status < 0) return failure.error();
        return report;
    }
    // Returns JSON with the moments of an archive, and if it `verifies`, with its damage.
    static Result<Buffer> describe_archive(const std::string& address, bool verifies = false,
                                           const std::optional<std::string>& key = {}) {
        if (has_zero(address)) return zero_byte("address");
        if (has_zero(key)) return zero_byte("key");
        Failure failure;
        Buffer report;
        const grape_status status = grape_describe_archive(address.c_str(), text_of(key),
                                                           verifies ? GRAPE_ARCHIVE_VERIFY : 0,
                                                           report.out(), failure.out());
        if (status < 0) return failure.error();
        return report;
    }
    // Copies collections of a backup, a snapshot file or an archive. grape_restore() describes the
    // options and the report, which are JSON.
    Result<Buffer> restore(const std::string& source, const std::string& options = "{}") {
        if (has_zero(source)) return zero_byte("source");
        if (has_zero(options)) return zero_byte("options");
        Failure failure;
        Buffer report;
        if (grape_restore(db_, source.c_str(), options.c_str(), report.out(), failure.out()) < 0)
            return failure.error();
        return report;
    }
    // Copies a collection from an archive or a backup, and replaces any that has `new_name`.
    Status restore_collection(const std::string& source, const std::string& collection,
                              const std::string& new_name,
                              const std::optional<std::string>& key = {}) {
        if (has_zero(source)) return zero_byte("source");
        if (has_zero(collection) || has_zero(new_name)) return zero_byte("collection");
        if (has_zero(key)) return zero_byte("key");
        Failure failure;
        return failure.status(grape_restore_collection(db_, source.c_str(), text_of(key),
                                                       collection.c_str(), new_name.c_str(),
                                                       failure.out()));
    }
    // Replaces the key of a closed database.
    static Status change_key(const std::string& path, const std::optional<std::string>& key,
                             const std::string& new_key) {
        if (has_zero(path)) return zero_byte("path");
        if (has_zero(key) || has_zero(new_key)) return zero_byte("key");
        Failure failure;
        return failure.status(
            grape_change_key(path.c_str(), text_of(key), new_key.c_str(), failure.out()));
    }
    // Copies the open database to a new directory (docs/backup.md).
    Status backup(const std::string& path, const BackupOptions& options = {}) const {
        if (has_zero(path)) return zero_byte("path");
        if (has_zero(options.collection)) return zero_byte("collection");
        if (has_zero(options.key)) return zero_byte("key");
        grape_backup_options raw = GRAPE_BACKUP_OPTIONS_INIT;
        raw.key = text_of(options.key);
        if (options.one_file) raw.flags = GRAPE_BACKUP_ONE_FILE;
        if (!options.collection.empty()) raw.collection = options.collection.c_str();
        if (options.progress) {
            raw.progress = &report_progress;
            raw.progress_ctx = const_cast<BackupOptions*>(&options);
        }
        Failure failure;
        return failure.status(grape_backup(db_, path.c_str(), &raw, failure.out()));
    }
    // For the functions of grape.h that this class does not wrap.
    grape_db* handle() const { return db_; }

    // --- simple calls: collections with one unnamed vector of floats, and numeric ids ---

    // `flags` is 0 or `if_not_exists`: succeed if the collection exists with the same parameters.
    Status create_collection(const std::string& name, std::uint32_t dim, Distance distance,
                             std::uint32_t flags = 0) {
        if (has_zero(name)) return zero_byte("name");
        Failure failure;
        return failure.status(grape_create_collection(
            db_, name.c_str(), dim, static_cast<std::int32_t>(distance), flags, failure.out()));
    }
    Status delete_collection(const std::string& name) {
        if (has_zero(name)) return zero_byte("name");
        Failure failure;
        return failure.status(grape_delete_collection(db_, name.c_str(), failure.out()));
    }
    // Inserts points; points with the same ids are replaced. `vectors` contains `dim` floats for
    // each id. `payloads` is empty or contains a JSON object for each id.
    Status upsert(const std::string& collection, Slice<std::uint64_t> ids, Slice<float> vectors,
                  std::uint32_t dim, const std::vector<std::string>& payloads = {}) {
        if (has_zero(collection)) return zero_byte("collection");
        if (dim == 0 || vectors.size() / dim != ids.size() || vectors.size() % dim != 0) {
            return invalid("vectors: expected `dim` floats for each id");
        }
        if (!payloads.empty() && payloads.size() != ids.size()) {
            return invalid("payloads: expected none, or one for each id");
        }
        std::vector<const char*> texts;
        for (const std::string& payload : payloads) {
            if (has_zero(payload)) return zero_byte("payloads");
            texts.push_back(payload.c_str());
        }
        Failure failure;
        return failure.status(grape_upsert(db_, collection.c_str(), ids.data(), vectors.data(),
                                           ids.size(), dim, texts.empty() ? nullptr : texts.data(),
                                           failure.out()));
    }
    // Returns the points that are nearest to `vector`, nearest first.
    Result<std::vector<Hit>> search(const std::string& collection, Slice<float> vector,
                                    const SearchOptions& options = {}) const {
        if (has_zero(collection)) return zero_byte("collection");
        // The library rejects larger limits, so do not allocate memory for them.
        const bool allowed = options.limit > 0 && options.limit <= kLimitMax;
        std::vector<std::uint64_t> ids(allowed ? options.limit : 1);
        std::vector<float> scores(ids.size());
        std::size_t found = 0;
        Buffer payloads;
        Failure failure;
        if (grape_search(db_, collection.c_str(), vector.data(),
                         static_cast<std::uint32_t>(vector.size()), options.limit,
                         options.filter.json().c_str(), ids.data(), scores.data(),
                         options.payload ? payloads.out() : nullptr, &found, failure.out()) < 0) {
            return failure.error();
        }
        std::vector<Hit> hits(found);
        for (std::size_t i = 0; i < found; i++) {
            hits[i].id = ids[i];
            hits[i].score = scores[i];
        }
        if (options.payload) split_payloads(payloads.view(), hits);
        return hits;
    }
    Result<std::vector<Hit>> search(const std::string& collection, Slice<float> vector,
                                    std::size_t limit) const {
        SearchOptions options;
        options.limit = limit;
        return search(collection, vector, options);
    }
    // Returns the payload of a point as a JSON object.
    Result<std::string> get(const std::string& collection, std::uint64_t id) const {
        if (has_zero(collection)) return zero_byte("collection");
        Failure failure;
        Buffer payload;
        if (grape_get(db_, collection.c_str(), id, payload.out(), failure.out()) < 0) {
            return failure.error();
        }
        return std::string(payload.view());
    }
    // Ids that do not exist are ignored.
    Status delete_points(const std::string& collection, Slice<std::uint64_t> ids) {
        if (has_zero(collection)) return zero_byte("collection");
        Failure failure;
        return failure.status(
            grape_delete(db_, collection.c_str(), ids.data(), ids.size(), failure.out()));
    }
    // Counts the points that match the filter.
    Result<std::uint64_t> count(const std::string& collection, const Filter& filter = {}) const {
        if (has_zero(collection)) return zero_byte("collection");
        Failure failure;
        std::uint64_t count = 0;
        if (grape_count(db_, collection.c_str(), filter.json().c_str(), &count, failure.out()) <
            0) {
            return failure.error();
        }
        return count;
    }

    // --- named vectors: requests write and search them ---

    // Adds a vector to a collection. Points do not have it before a request writes it. Does nothing
    // if the collection has this vector already.
    Status create_vector(const std::string& collection, const std::string& name, std::uint32_t dim,
                         Distance distance) {
        return change("create_vector_name", collection, name,
                      ",\"dense\":{\"size\":" + std::to_string(dim) + ",\"distance\":\"" +
                          name_of(distance) + "\"}");
    }
    // Deletes a vector from a collection and all its points. It is not an error if there is none.
    Status delete_vector(const std::string& collection, const std::string& name) {
        return change("delete_vector_name", collection, name, "");
    }

    // --- requests: all operations, as described in docs/requests.md ---

    // Request and reply are JSON.
    Result<Buffer> request_json(std::string_view json, Slice<grape_blob> blobs = {}) const {
        return request(GRAPE_JSON, json, blobs);
    }
    // `encoding` is GRAPE_JSON or GRAPE_FLATBUFFERS.
    Result<Buffer> request(std::uint32_t encoding, std::string_view message,
                           Slice<grape_blob> blobs = {}) const {
        return send(db_, encoding, message, blobs);
    }

    // Registers the function that computes the vectors of a model. Requests can then contain
    // {"text": "...", "model": "..."} instead of a vector (docs/embeddings.md).
    Status register_embedder(const std::string& model, Embedder embedder) {
        if (has_zero(model)) return zero_byte("model");
        if (!embedder) return invalid("embedder: must not be empty");
        Failure failure;
        return failure.status(grape_register_embedder(
            db_, model.c_str(), &embed, new Embedder(std::move(embedder)),
            [](void* ctx) { delete static_cast<Embedder*>(ctx); }, failure.out()));
    }

    // --- asynchronous requests ---

    // Receives the result of a submitted request on a thread of the library. It may submit further
    // requests, but must not close the database and must not throw.
    using Completion = std::function<void(Result<Buffer> reply)>;

    // Submits a request and returns a ticket for cancel(). `done` is called exactly once if this
    // succeeds, otherwise never. The data of the blobs must stay unchanged until then.
    Result<std::uint64_t> submit_json(std::string_view json, Slice<grape_blob> blobs,
                                      Completion done) const {
        return submit(GRAPE_JSON, json, blobs, std::move(done));
    }
    Result<std::uint64_t> submit(std::uint32_t encoding, std::string_view message,
                                 Slice<grape_blob> blobs, Completion done) const {
        if (!done) return invalid("done: must not be empty");
        Failure failure;
        std::uint64_t ticket = 0;
        if (grape_submit(db_, encoding, message.data(), message.size(), blobs.data(), blobs.size(),
                         &complete, new Completion(std::move(done)), &free_completion, &ticket,
                         failure.out()) < 0) {
            return failure.error();
        }
        return ticket;
    }
    // Cancels a request that is waiting or a running read. Returns GRAPE_E_NOT_FOUND if the request
    // is finished, or a running write.
    Status cancel(std::uint64_t ticket) const {
        Failure failure;
        return failure.status(grape_cancel(db_, ticket, failure.out()));
    }

  private:
    static constexpr std::size_t kLimitMax = 1000000;
    using Log = std::function<void(std::int32_t, const char*)>;

    static Error error_of(const grape_error& raw) {
        char field[sizeof(raw.message)];
        grape_error_field(&raw, field, sizeof(field));
        return Error{raw.status, raw.message, raw.detail, grape_error_reason(&raw), field};
    }

    // The grape_error of one call.
    class Failure {
      public:
        grape_error* out() { return &raw_; }
        Error error() const { return error_of(raw_); }
        Status status(grape_status status) const {
            if (status < 0) return error();
            return Done{};
        }

      private:
        grape_error raw_ = GRAPE_ERROR_INIT;
    };

    friend class Transaction;

    explicit Database(grape_db* db) : db_(db) {}

    static Result<Buffer> send(grape_db* db, std::uint32_t encoding, std::string_view message,
                               Slice<grape_blob> blobs) {
        Failure failure;
        Buffer out;
        if (grape_request(db, encoding, message.data(), message.size(), blobs.data(), blobs.size(),
                          out.out(), failure.out()) < 0) {
            return failure.error();
        }
        return out;
    }

    static const char* name_of(Distance distance) {
        switch (distance) {
            case Distance::cosine:
                return "Cosine";
            case Distance::dot:
                return "Dot";
            case Distance::euclid:
                return "Euclid";
            case Distance::manhattan:
                return "Manhattan";
            case Distance::hamming:
                return "Hamming";
        }
        return "";  // The library says what is wrong.
    }

    // Sends a request that changes a named vector. `members` are further members of the request.
    Status change(const char* operation, std::string_view collection, std::string_view vector,
                  const std::string& members) const {
        return done(request_json("{\"" + std::string(operation) +
                                 "\":{\"collection_name\":" + detail::quote(collection) +
                                 ",\"vector_name\":" + detail::quote(vector) + members + "}}"));
    }
    static Status done(const Result<Buffer>& reply) {
        if (!reply) return reply.error();
        return Done{};
    }

    static Error invalid(const char* message) { return Error{GRAPE_E_INVALID, message}; }
    // The C functions would read such a string only up to that byte.
    static bool has_zero(const std::string& text) { return text.find('\0') != std::string::npos; }
    static bool has_zero(const std::optional<std::string>& text) { return text && has_zero(*text); }
    static const char* text_of(const std::optional<std::string>& key) {
        return key ? key->c_str() : nullptr;
    }
    static Error zero_byte(const std::string& field) {
        return Error{GRAPE_E_INVALID, field + ": must not contain a zero byte"};
    }

    // Splits a JSON array of objects, one for each hit.
    static void split_payloads(std::string_view json, std::vector<Hit>& hits) {
        std::size_t hit = 0, start = 0, depth = 0;
        bool in_string = false;
        for (std::size_t i = 1; i + 1 < json.size(); i++) {
            const char c = json[i];
            if (in_string) {
                if (c == '\\') i++;
                in_string = c != '"';
            } else if (c == '"') {
                in_string = true;
            } else if (c == '{' || c == '[') {
                if (depth++ == 0) start = i;
            } else if ((c == '}' || c == ']') && --depth == 0) {
                hits[hit++].payload = json.substr(start, i + 1 - start);
            }
        }
    }

    static void set_log(const Log& log, grape_open_options& raw) {
        raw.log_ctx = new Log(log);
        raw.log = [](void* ctx, std::int32_t level, const char* message) {
            (*static_cast<Log*>(ctx))(level, message);
        };
        raw.log_ctx_free = [](void* ctx) { delete static_cast<Log*>(ctx); };
    }

    // noexcept, because exceptions must not pass through the library.
    static std::int32_t report_progress(void* options, std::uint64_t done,
                                        std::uint64_t total) noexcept {
        return static_cast<const BackupOptions*>(options)->progress(done, total) ? 0 : 1;
    }
    static void complete(void* ctx, grape_status status, grape_buffer* reply,
                         const grape_error* error) noexcept {
        const auto& done = *static_cast<Completion*>(ctx);
        if (status < 0) return done(error_of(*error));
        Buffer buffer;
        std::swap(*buffer.out(), *reply);
        done(std::move(buffer));
    }
    static grape_status embed(void* ctx, const grape_texts* given, grape_vectors* vectors,
                              grape_error* error) noexcept {
        const auto fail = [error](grape_status status, const char* message) {
            std::snprintf(error->message, sizeof(error->message), "%s", message);
            return status;
        };
        const auto run = [&]() -> grape_status {
            Texts texts;
            for (std::size_t i = 0; i < given->count; i++) {
                texts.texts.emplace_back(given->texts[i].data, given->texts[i].size);
            }
            texts.is_query = given->role == GRAPE_TEXT_QUERY;
            texts.options = given->options_json;
            const Result<Vectors> made = (*static_cast<Embedder*>(ctx))(texts);
            if (!made) return fail(made.error().status, made.error().message.c_str());
            if (made->size() != given->count) {
                return fail(GRAPE_E_INVALID, "returned another number of vectors than texts");
            }
            const std::size_t dim = made->front().size();
            float* out = grape_vectors_allocate(vectors, static_cast<std::uint32_t>(dim));
            if (out == nullptr) return GRAPE_E_NOMEM;
            for (const std::vector<float>& vector : *made) {
                if (vector.size() != dim) {
                    return fail(GRAPE_E_INVALID, "returned vectors of different lengths");
                }
                out = std::copy(vector.begin(), vector.end(), out);
            }
            return GRAPE_OK;
        };
#ifdef __cpp_exceptions
        try {
            return run();
        } catch (const std::exception& exception) {
            return fail(GRAPE_E_IO, exception.what());
        } catch (...) {
            return fail(GRAPE_E_IO, "unknown exception");
        }
#else
        return run();
#endif
    }
    static void free_completion(void* ctx) noexcept {
        delete static_cast<Completion*>(ctx);
    }

    grape_db* db_ = nullptr;
};

// --- transactions ---

// Several requests that are committed together. Only requests that are sent with request_json() are
// part of the transaction, not calls of the Database. The destructor rolls back a transaction that
// was not committed. Use it from one thread at a time, and not after its Database is closed.
// docs/transactions.md describes the guarantees.
class Transaction {
  public:
    // The transaction is rolled back after `timeout_ms`; 0 means 60,000.
    static Result<Transaction> begin(const Database& database, std::uint64_t timeout_ms = 0,
                                     bool read_only = false) {
        std::string json = "{\"begin_transaction\":{\"read_only\":";
        json += read_only ? "true" : "false";
        if (timeout_ms != 0) json += ",\"timeout_ms\":" + std::to_string(timeout_ms);
        auto reply = database.request_json(json + "}}");
        if (!reply) return reply.error();
        const std::string text(reply->view());
        const std::size_t at = text.find("\"transaction\":");
        if (at == std::string::npos)
            return Error{GRAPE_E_INTERNAL, "begin_transaction: the reply has no id"};
        return Transaction(database.handle(), text.substr(at + 14, text.find(',', at) - at - 14));
    }
    Transaction(Transaction&& other) noexcept
        : db_(std::exchange(other.db_, nullptr)), id_(std::move(other.id_)), open_(other.open_) {}
    Transaction& operator=(Transaction&& other) noexcept {
        std::swap(db_, other.db_);
        std::swap(id_, other.id_);
        std::swap(open_, other.open_);
        return *this;
    }
    ~Transaction() {
        if (db_ != nullptr && open_) static_cast<void>(roll_back().ok());
    }

    // Runs a request that reads or writes points, like Database::request_json().
    Result<Buffer> request_json(std::string_view json, Slice<grape_blob> blobs = {}) const {
        const std::size_t open = json.find('{');
        std::string message = "{\"transaction\":" + id_ + ",";
        if (open != std::string_view::npos) message += json.substr(open + 1);
        return Database::send(db_, GRAPE_JSON, message, blobs);
    }
    // Returns GRAPE_E_CONFLICT if another commit changed data that the transaction used. The
    // transaction ends, unless the error is GRAPE_E_BUSY, GRAPE_E_NOMEM or GRAPE_E_INVALID: then
    // commit() can be repeated. With an idempotency key, a program can find out after
    // GRAPE_E_UNKNOWN_OUTCOME whether the commit happened (docs/transactions.md).
    Status commit(std::string_view idempotency_key = {}) {
        std::string json = "{\"commit_transaction\":{}";
        if (!idempotency_key.empty()) {
            json += ",\"idempotency_key\":" + detail::quote(idempotency_key);
        }
        return finish(json + "}");
    }
    Status roll_back() { return finish("{\"rollback_transaction\":{}}"); }
    Status set_savepoint(const std::string& name) {
        return Database::done(
            request_json("{\"set_savepoint\":{\"name\":" + detail::quote(name) + "}}"));
    }
    Status roll_back_to(const std::string& name) {
        return Database::done(
            request_json("{\"rollback_to_savepoint\":{\"name\":" + detail::quote(name) + "}}"));
    }

  private:
    Transaction(grape_db* db, std::string id) : db_(db), id_(std::move(id)) {}

    Status finish(std::string_view json) {
        Status outcome = Database::done(request_json(json));
        const grape_status status = outcome.error().status;  // GRAPE_OK if there is no error
        open_ = status == GRAPE_E_BUSY || status == GRAPE_E_NOMEM || status == GRAPE_E_INVALID;
        return outcome;
    }

    grape_db* db_ = nullptr;
    std::string id_;
    bool open_ = true;  // false: the transaction has ended, and calls return GRAPE_E_NOT_FOUND
};

}  // namespace grape

#endif  // GRAPE_GRAPE_HPP
