// Reads a JSON request from each line of stdin, and prints its entry in the log of a shard as
// hexadecimal digits, or a dash if the request is invalid. For recorded.py.
#include <iomanip>
#include <iostream>
#include <string>

#include "core/request/decode/request_json.h"
#include "net/cluster/host/shard_codec.h"

int main() {
    std::cout << std::hex << std::setfill('0');
    for (std::string line; std::getline(std::cin, line);) {
        const auto request = grape::request::decode::decode_request_json(line, {});
        if (!request.ok()) {
            std::cout << "-\n";
            continue;
        }
        const grape::net::raft::Data entry = grape::net::cluster::host::encode_request(*request);
        for (const char each : *entry)
            std::cout << std::setw(2) << int{static_cast<unsigned char>(each)};
        std::cout << '\n';
    }
}
