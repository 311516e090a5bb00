// Copies the data of a replica from one node to another, as the files of a backup. They include the
// graphs, so the new replica need not build them. Not thread-safe: belongs to one transfer.
#pragma once

#include "core/base/path.h"
#include "net/cluster/host/options.h"
#include "net/cluster/host/questions.h"
#include "net/cluster/host/shard_data.h"

namespace grape::net::cluster::host {

// The sending side. It deletes the backup when it is destroyed.
class OfferedCopy {
  public:
    explicit OfferedCopy(base::Path directory) : directory_(std::move(directory)) {}
    ~OfferedCopy() { base::remove_tree(directory_); }
    OfferedCopy(const OfferedCopy&) = delete;
    OfferedCopy& operator=(const OfferedCopy&) = delete;

    base::Result<std::vector<CopiedFile>> make(const ShardData& data, const KeptCommit* kept);
    base::Result<std::string> read(const AskForPart& part) const;

  private:
    const base::Path directory_;
    std::vector<CopiedFile> files_;
};

// Stores the files durably in a directory. Keeps the parts that an earlier call has left there, if
// they are still the same, and returns their size. `step` is called after each part, with its size
// and with what was sent of it. It may wait, and its error ends the transfer.
base::Result<uint64_t> fetch_copy(
    link::Conversation& source, const AskForCopy& wanted, const base::Path& directory,
    const std::function<base::Status(size_t new_bytes, size_t bytes)>& step);
// Changes the key of a closed database to that of the node, if it has the other one.
base::Status adopt_key(const base::Path& directory, const Options& options);

}  // namespace grape::net::cluster::host
