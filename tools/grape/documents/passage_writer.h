// Computes the vectors of passages and stores them. Only for the main thread.
//
// Invariants: all passages of a file are replaced in one request.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "tools/grape/documents/reader.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/progress.h"

namespace grape::cli::documents {

class PassageWriter {
  public:
    struct File {
        Document document;
        std::string folder, origin;            // see transfer/folder_names.h
        std::vector<Passage> passages;         // none: the stored ones are only deleted
        double first_part = 0, last_part = 0;  // of the import, before and after this file
    };

    PassageWriter(const syntax::Arguments& arguments, requests::Session& session,
                  support::Progress& progress);

    void add(File file);
    void finish();
    uint64_t points() const { return points_; }

  private:
    void embed_batch();
    void write_complete_files();
    std::string point_json(const File& file, size_t passage, size_t row) const;

    const std::string embedder_, vector_name_;
    requests::Session& session_;
    support::Progress& progress_;
    size_t batch_max_, batch_;
    std::deque<File> files_;      // that are not written yet
    std::vector<float> vectors_;  // of their first `embedded_` passages
    size_t embedded_ = 0, waiting_ = 0, dim_ = 0;
    uint64_t points_ = 0;
};

}  // namespace grape::cli::documents
