#include "tools/grape/documents/converter.h"

#include <array>
#include <utility>

#include "core/base/system/command/streams.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/program.h"
#include "tools/grape/support/text.h"

namespace grape::cli::documents {

Converter::Converter(uint64_t bytes_max, const std::string& encoding)
    : task_{"documents", support::cat(bytes_max), encoding} {}

void Converter::add(const std::string& path, const char* format) {
    files_.push_back({path, format});
}

void Converter::start() {
    stop();
    std::string list;
    for (const File& file : files_) list += support::cat(file.format, ' ', file.path) + '\0';
    base::system::command::OwnedHandle input;
    if (const int error = make_input(list, input))
        throw support::system_failure("cannot write", "a temporary file", error);
    const std::vector<std::string> words = support::python_words(files_.front().path, task_);
    if (const int error = start_program(words, input.get(), program_))
        throw support::system_failure("cannot run", words[0], error);
    started_ = files_.size();
}

void Converter::stop() {
    if (program_.process != 0) finish_program(program_);
    started_ = 0;
    buffer_.clear();
    begin_ = 0;
}

bool Converter::fill() {
    buffer_.erase(0, std::exchange(begin_, 0));
    std::array<char, 1u << 16> part;
    size_t got = 0;
    if (base::system::command::read_some(program_.output.get(), part, got) != 0) return false;
    buffer_.append(part.data(), got);
    return got != 0;
}

bool Converter::read(Record& out) {
    size_t end = 0;
    while ((end = buffer_.find('\n', begin_)) == buffer_.npos) {
        if (!fill()) return false;
    }
    const std::vector<std::string> head =
        support::split(std::string_view(buffer_).substr(begin_, end - begin_), ' ');
    if (head.size() != 3 || head[0].size() != 1) return false;
    begin_ = end + 1;
    const size_t size = support::parse_number<size_t>(head[2]).value_or(0);
    while (buffer_.size() - begin_ < size) {
        if (!fill()) return false;
    }
    out = {head[0][0], support::parse_number<uint64_t>(head[1]).value_or(0),
           buffer_.substr(begin_, size)};
    begin_ += size;
    return true;
}

std::vector<Converter::Record> Converter::take() {
    const std::string path = files_.front().path;
    try {
        if (started_ == 0) start();
    } catch (const support::Failure& failure) {
        files_.pop_front();
        throw failure.reworded(support::cat(path, ": ", failure.message()));
    }
    files_.pop_front();
    --started_;
    std::vector<Record> records;
    for (Record record; read(record);) {
        if (record.tag == 'D') return records;
        if (record.tag == 'E')
            throw support::Failure(support::Exit::invalid, support::cat(path, ": ", record.text));
        records.push_back(std::exchange(record, {}));
    }
    stop();
    throw support::Failure(
        support::Exit::invalid,
        path + ": is damaged, or needs too much time or memory (see --max-size)");
}

}  // namespace grape::cli::documents
