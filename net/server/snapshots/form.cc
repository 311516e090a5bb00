#include "net/server/snapshots/form.h"

#include <algorithm>

namespace grape::net::server::snapshots {

using base::Status;

namespace {

constexpr size_t kBoundaryBytesMax = 70, kFieldHeadBytesMax = 8u << 10;

// Returns the value of a parameter in a header, such as `name` in `form-data; name="a"`.
std::string_view header_parameter(std::string_view header, std::string_view name) {
    const std::string start = base::cat(name, '=');
    for (size_t at = header.find(';'); at != header.npos; at = header.find(';')) {
        header.remove_prefix(std::min(header.find_first_not_of(" \t", at + 1), header.size()));
        if (!header.starts_with(start)) continue;
        header.remove_prefix(start.size());
        if (!header.starts_with('"')) return header.substr(0, header.find_first_of("; \r"));
        return header.substr(1, header.find('"', 1) - 1);
    }
    return {};
}

class FormReader {
  public:
    explicit FormReader(const ReadBody& read) : read_(read) {}

    // Passes the bytes before the next `mark` to `sink`, and skips the mark.
    Status pass_until(std::string_view mark, const Sink& sink) {
        for (;;) {
            const size_t at = buffer_.find(mark);
            const bool is_found = at != buffer_.npos;
            // The end of the buffer may be the beginning of the mark.
            const size_t size =
                is_found ? at : buffer_.size() - std::min(buffer_.size(), mark.size());
            GRAPE_TRY(sink(std::string_view(buffer_).substr(0, size)));
            buffer_.erase(0, is_found ? size + mark.size() : size);
            if (is_found) return {};
            const std::optional<std::string> part = read_();
            if (!part || part->empty())
                return Status::make_invalid("body: has no complete field named snapshot");
            buffer_ += *part;
        }
    }

  private:
    const ReadBody& read_;
    std::string buffer_ = "\r\n";  // the first delimiter has no line break before it
};

}  // namespace

Status read_form(std::string_view content_type, const ReadBody& read, const Sink& sink) {
    const std::string_view boundary = header_parameter(content_type, "boundary");
    if (boundary.empty() || boundary.size() > kBoundaryBytesMax) {
        return Status::make_invalid("content-type: must be multipart/form-data with a boundary");
    }
    const std::string delimiter = base::cat("\r\n--", boundary);
    FormReader reader(read);
    for (;;) {
        GRAPE_TRY(reader.pass_until(delimiter, [](std::string_view) { return Status(); }));
        std::string head;
        GRAPE_TRY(reader.pass_until("\r\n\r\n", [&head](std::string_view part) {
            head += part;
            if (head.size() <= kFieldHeadBytesMax) return Status();
            return Status::make_invalid("body: the headers of a field are too long (maximum ",
                                        kFieldHeadBytesMax, " bytes)");
        }));
        if (header_parameter(head, "name") == "snapshot") return reader.pass_until(delimiter, sink);
    }
}

}  // namespace grape::net::server::snapshots
