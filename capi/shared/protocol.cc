#include "capi/shared/protocol.h"

#include <cstring>

#include "capi/include/grape/grape.h"

namespace grape::capi::shared {
namespace {

using base::Status;

constexpr char kMagic[8] = {'G', 'R', 'A', 'P', 'E', '-', 'I', 'P'};
constexpr uint32_t kProtocol = 6;  // increase it with every change of a message

}  // namespace

Greeting make_greeting(Answer answer) {
    Greeting greeting = {};
    std::memcpy(greeting.magic, kMagic, sizeof(kMagic));
    greeting.protocol = kProtocol;
    greeting.answer = answer;
    static_assert(sizeof(GRAPE_VERSION_STRING) <= sizeof(greeting.version));
    std::memcpy(greeting.version, GRAPE_VERSION_STRING, sizeof(GRAPE_VERSION_STRING));
    return greeting;
}

bool is_greeting(const Greeting& greeting) {
    return std::memcmp(greeting.magic, kMagic, sizeof(kMagic)) == 0 &&
           greeting.version[sizeof(greeting.version) - 1] == '\0';
}

bool is_same_version(const Greeting& greeting) {
    return greeting.protocol == kProtocol &&
           std::strcmp(greeting.version, GRAPE_VERSION_STRING) == 0;
}

Status send_message(const Socket& socket, uint32_t kind, Writer& message, const Waiting& waiting) {
    message.set_header(kind);
    return message.for_each(
        [&](const char* data, size_t size) { return socket.send(data, size, waiting); });
}

}  // namespace grape::capi::shared
