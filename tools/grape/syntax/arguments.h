// The parsed arguments and options of a command, checked against the command table. Immutable.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/grape/syntax/command.h"

namespace grape::cli::syntax {

class Arguments {
  public:
    // `words` are the words after the command's name. Throws Failure(Exit::usage) if they are
    // invalid.
    Arguments(const Command& command, std::vector<std::string> words);

    const Command& command() const { return command_; }
    bool has(std::string_view name) const { return values_.count(std::string(name)) != 0; }
    // Whether one of these options is given. Throws Failure(Exit::usage) if several are.
    bool has_one_of(std::initializer_list<const char*> options) const;
    // Returns the value of an option or argument by its name in the command table, or an empty
    // string.
    std::string text(std::string_view name) const;
    std::string text_or(std::string_view name, std::string other) const;
    std::vector<std::string> list(std::string_view name) const;
    std::optional<uint64_t> number(std::string_view name, uint64_t least = 0,
                                   uint64_t most = UINT64_MAX) const;
    std::optional<double> real(std::string_view name) const;

    support::Failure wrong(const std::string& what) const;

  private:
    void parse(std::vector<std::string> words);
    support::Failure unexpected(const std::vector<std::string>& words) const;
    void check_required() const;
    // Matches choices without regard to case and replaces them by the spelling of the command
    // table.
    void check_choices();

    const Command& command_;
    std::map<std::string, std::vector<std::string>> values_;
};

}  // namespace grape::cli::syntax
