#include "tools/grape/documents/passage_writer.h"

#include <algorithm>
#include <utility>

#include "tools/grape/support/embedder.h"
#include "tools/grape/support/text.h"

namespace grape::cli::documents {
namespace {

// Each batch starts the embedder again. The first ones are small, so that progress shows early.
constexpr size_t kFirstBatch = 32, kLocalBatch = 256, kOtherBatch = 1000;

}  // namespace

PassageWriter::PassageWriter(const syntax::Arguments& arguments, requests::Session& session,
                             support::Progress& progress)
    : embedder_(arguments.text("embedder")),
      vector_name_(arguments.text("using")),
      session_(session),
      progress_(progress),
      batch_max_(static_cast<size_t>(std::min<uint64_t>(
          arguments.number("batch", 1)
              .value_or(support::is_local_model(embedder_) ? kLocalBatch : kOtherBatch),
          100'000))),
      batch_(std::min(batch_max_, kFirstBatch)) {}

void PassageWriter::add(File file) {
    waiting_ += file.passages.size();
    files_.push_back(std::move(file));
    while (waiting_ >= batch_) embed_batch();
}

void PassageWriter::finish() {
    if (waiting_ != 0) embed_batch();
    write_complete_files();
}

void PassageWriter::embed_batch() {
    std::vector<std::string> texts;
    double part = 0;
    size_t skipped = embedded_;
    for (const File& file : files_) {
        const size_t count = file.passages.size();
        for (size_t i = skipped; i < count && texts.size() < batch_; ++i) {
            texts.push_back(file.passages[i].text);
            part = file.first_part + (file.last_part - file.first_part) *
                                         static_cast<double>(i + 1) / static_cast<double>(count);
        }
        skipped -= std::min(skipped, count);
    }
    const std::vector<float> vectors = support::embed_passages(embedder_, texts);
    if (dim_ != 0 && vectors.size() != dim_ * texts.size()) {
        throw support::Failure(support::Exit::invalid,
                               "--embedder: the vectors must have the same length in each run");
    }
    dim_ = vectors.size() / texts.size();
    vectors_.insert(vectors_.end(), vectors.begin(), vectors.end());
    embedded_ += texts.size();
    waiting_ -= texts.size();
    batch_ = std::min(batch_max_, 2 * batch_);
    write_complete_files();
    progress_.update(points_ + embedded_, part);
}

std::string PassageWriter::point_json(const File& file, size_t passage, size_t row) const {
    using support::cat, support::quote;
    const Passage& own = file.passages[passage];
    return cat("{\"id\":", quote(cat(hash_of(file.document.path), '#', passage)), ",\"vector\":{",
               quote(vector_name_), ":{\"blob\":0,\"row\":", row,
               "}},\"payload\":{\"folder\":", quote(file.folder),
               ",\"origin\":", quote(file.origin), ",\"file\":", quote(file.document.path),
               ",\"line\":", own.line, own.page == 0 ? std::string() : cat(",\"page\":", own.page),
               own.heading.empty() ? std::string() : cat(",\"heading\":", quote(own.heading)),
               ",\"hash\":\"", file.document.hash, "\",\"text\":", quote(own.text), "}}");
}

void PassageWriter::write_complete_files() {
    std::vector<std::string> paths;
    std::string points;
    size_t rows = 0;
    for (; !files_.empty() && rows + files_.front().passages.size() <= embedded_;
         files_.pop_front()) {
        paths.push_back(files_.front().document.path);
        for (size_t i = 0; i < files_.front().passages.size(); ++i, ++rows)
            points.append(rows == 0 ? "" : ",").append(point_json(files_.front(), i, rows));
    }
    if (paths.empty()) return;
    std::vector<grape_blob> blobs;
    if (rows != 0) blobs = {{vectors_.data(), rows, 0, GRAPE_F32, static_cast<uint32_t>(dim_)}};
    session_.on_collection(
        "batch_update",
        support::cat(R"("operations":[{"delete":{"filter":{"must":[{"key":"file","match":{"any":[)",
                     support::join(paths, ",", support::quote),
                     R"(]}}],"must_not":[{"is_empty":{"key":"folder"}},)",
                     R"({"is_empty":{"key":"hash"}}]}}},{"upsert":{"points":[)", points, "]}}]"),
        blobs);
    vectors_.erase(vectors_.begin(), vectors_.begin() + static_cast<std::ptrdiff_t>(rows * dim_));
    embedded_ -= rows;
    points_ += rows;
}

}  // namespace grape::cli::documents
