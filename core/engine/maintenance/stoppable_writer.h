// StoppableWriter: ends the writing of a file when its request is stopped. Belongs to one thread.
#pragma once

#include "core/index/stop_token.h"
#include "storage/blob.h"

namespace grape::engine::maintenance {

class StoppableWriter final : public storage::BlobWriter {
  public:
    StoppableWriter(storage::BlobWriter& out, index::StopToken stop) : out_(out), stop_(stop) {
        written_ = out.written();
    }
    base::Status append(base::Bytes bytes) override {
        GRAPE_TRY(stop_.check());
        written_ += bytes.size();
        return out_.append(bytes);
    }
    base::Result<storage::BlobIdentity> finish() override { return out_.finish(); }

  private:
    storage::BlobWriter& out_;
    const index::StopToken stop_;
};

}  // namespace grape::engine::maintenance
