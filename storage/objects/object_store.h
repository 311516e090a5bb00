// ObjectStore: named objects in a folder, in a bucket of S3 or on a web server.
//
// Invariants: an object appears whole or not at all. A missing object gives Code::not_found, and a
// store that cannot be reached or refuses a request gives Code::io.
//
// Thread-safe. An Upload belongs to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace grape::storage::objects {

// Is called while a request waits. An error ends the request, which returns it. May be empty.
using Stop = std::function<base::Status()>;

inline base::Status check(const Stop& stop) {
    return stop ? stop() : base::Status();
}

struct Range {
    std::string name;
    uint64_t offset = 0;
    base::MutableBytes out;  // not empty
};

struct Versioned {
    std::string bytes;
    std::string version;  // for replace()
};

struct Listed {
    std::string name;  // with the prefix; that of a folder ends with a slash
    uint64_t size_bytes = 0, changed_wall_ms = 0;
};

// Without a successful finish(), no object appears.
class Upload {
  public:
    virtual ~Upload() = default;
    // Announces the size, before the first append().
    virtual void expect(uint64_t /*size_bytes*/) {}
    virtual base::Status append(std::string_view bytes) = 0;
    virtual base::Status finish() = 0;
};

class ObjectStore {
  public:
    // get() refuses larger objects.
    static constexpr uint64_t kSmallBytesMax = 16u << 20;

    virtual ~ObjectStore() = default;
    // For messages. It contains no secret.
    virtual const std::string& address() const = 0;
    // Whether reads are slow enough to be worth a cache.
    virtual bool is_remote() const = 0;

    virtual base::Result<Versioned> get(const std::string& name, const Stop& stop) = 0;
    // Reads all ranges at the same time. Returns Code::corrupt if an object is too short.
    virtual base::Status read(std::span<const Range> ranges, const Stop& stop) = 0;
    // Visits the names that have the prefix and come after `after`, in ascending order, until
    // `visit` returns false. Does not descend into folders, which may come in any order.
    virtual base::Status list(const std::string& prefix, const std::string& after,
                              const std::function<bool(const Listed&)>& visit,
                              const Stop& stop) = 0;

    // The store and `stop` must outlive the result.
    virtual std::unique_ptr<Upload> upload(const std::string& name, const Stop& stop) = 0;
    // Writes a small object if it still has this version, or with an empty one, if it is missing.
    // Returns the new version, or Code::conflict. After any error, the write may have happened.
    virtual base::Result<std::string> replace(const std::string& name, std::string_view bytes,
                                              const std::string& version, const Stop& stop) = 0;
    // Tries all names. Missing objects are no error.
    virtual base::Status remove(std::span<const std::string> names, const Stop& stop) = 0;

    virtual base::Status put(const std::string& name, std::string_view bytes, const Stop& stop) {
        const std::unique_ptr<Upload> out = upload(name, stop);
        GRAPE_TRY(out->append(bytes));
        return out->finish();
    }
};

}  // namespace grape::storage::objects
