// Reader: finds the states of an archive that a read-only handle shows, one after another.
// Not thread-safe. The parts of a View are thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/engine/archive/address.h"
#include "core/engine/snapshot/services.h"
#include "storage/archive/mirror.h"

namespace grape::engine::archive {

struct View {
    std::unique_ptr<storage::archive::State> state;
    std::shared_ptr<storage::archive::Fetcher> fetcher;
    std::shared_ptr<storage::crypto::Keyring> keys;
    uint64_t database_id = 0;
    std::string copy;  // a folder with all objects, or empty

    // Gives `services` the store, the blobs and the log of this state.
    base::Status install(snapshot::Services& services);
};

class Reader {
  public:
    // `stop` can end all requests, those of the views too.
    static base::Result<std::unique_ptr<Reader>> open(Address address, std::string user_key,
                                                      uint64_t memory_bytes_max,
                                                      storage::objects::Stop stop);
    const Address& address() const { return address_; }
    // Returns nothing if the archive still has the state of the last accept().
    base::Result<std::optional<View>> next();
    // Returns the state of the copy, without asking the archive.
    base::Result<View> last_copied();
    void accept() { shown_ = found_; }
    // Call it when no earlier view is left.
    base::Status trim() { return mirror_ == nullptr ? base::Status() : mirror_->trim(); }

  private:
    base::Result<storage::archive::StoredHead> await_head() const;
    base::Status find_keys(const storage::archive::Head& head);
    base::Result<View> view_of(const storage::archive::Head& head);

    Address address_;
    std::string user_key_;
    storage::objects::Stop stop_;
    std::unique_ptr<storage::archive::Mirror> mirror_;
    std::shared_ptr<storage::archive::Fetcher> fetcher_;
    std::shared_ptr<storage::crypto::Keyring> keys_;
    uint64_t key_check_ = 0;
    uint64_t found_ = 0, shown_ = 0;  // the tags of the newest objects of two states
};

}  // namespace grape::engine::archive
