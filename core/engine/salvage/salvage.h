// Reads what is intact in a closed database that may be damaged in any way (docs/reliability.md).
// It does not use recovery, which stops at damage, and changes no file.
//
// Invariant: a point keeps its collection only if the damage cannot have changed it. Other points
// go to a second collection, with what remains of them.
//
// Not thread-safe: a Salvage belongs to one call.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/engine/salvage/collection_remains.h"
#include "core/request/operations.h"
#include "storage/directory/directory_lock.h"

namespace grape::engine::salvage {

struct Report {
    struct Collection {
        std::string name, suspect_name;
        uint64_t points = 0, suspect_points = 0;
    };
    std::vector<std::string> problems;
    std::vector<Collection> collections;

    std::string to_json() const;
};

// Runs a request in the new database.
using Write = std::function<base::Status(request::RequestBody body)>;

// Creates an empty collection with the settings and payload indexes of another one.
base::Status create_like(const snapshot::Collection& like, const std::string& name,
                         const Write& write);

class Salvage {
  public:
    // Reads and checks all files. Returns Code::busy if the database is open.
    static base::Result<std::unique_ptr<Salvage>> open(const std::string& directory,
                                                       std::string_view user_key);
    base::Status copy_to(const Write& write);
    const Report& report() const { return report_; }

  private:
    // The intact points of a collection that were copied.
    struct Copied {
        uint64_t version = 0;
        std::vector<bool> rows;

        bool has(uint32_t row) const { return row < rows.size() && rows[row]; }
        void add(uint32_t row) {
            if (row >= rows.size()) rows.resize(size_t{row} + 1);
            rows[row] = true;
        }
    };

    Salvage() = default;
    base::Status read_identity(const std::string& directory, std::string_view user_key);
    base::Status read_records();
    base::Status read_catalogue();
    base::Status read_commits();
    base::Status read_segments();
    base::Status read_logs();
    base::Status copy_collection(const CollectionInputs& inputs, const std::string& name,
                                 const Write& write);
    base::Status copy_later_writes(const Write& write);
    void note(const base::Status& damage);
    std::string unused_name(const std::string& wanted, uint32_t number);

    std::unique_ptr<storage::directory::DirectoryLock> lock_;
    Sources sources_;
    std::map<uint32_t, CollectionInputs> collections_;
    std::map<uint32_t, Copied> copied_;
    std::set<uint64_t> checked_files_;
    std::set<std::string> names_;
    std::vector<std::pair<std::string, uint32_t>> aliases_;
    Report report_;
};

}  // namespace grape::engine::salvage
