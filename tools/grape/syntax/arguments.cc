#include "tools/grape/syntax/arguments.h"

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <algorithm>
#include <cmath>

#include "tools/grape/support/similar.h"
#include "tools/grape/support/text.h"

namespace grape::cli::syntax {
namespace {

// CLI11 would split "[a,b]" into two values. This prefix prevents that.
constexpr char kShield = '\1';

void shield(std::vector<std::string>& words) {
    for (std::string& word : words) {
        if (word.starts_with('[') || word.starts_with(kShield)) word.insert(word.begin(), kShield);
    }
}

void unshield(std::vector<std::string>& words) {
    for (std::string& word : words) {
        if (word.starts_with(kShield)) word.erase(word.begin());
    }
}

std::string spelled(const Option& option) {
    std::string names = "--" + std::string(option.name);
    if (option.letter != '\0') names = "-" + std::string(1, option.letter) + "," + names;
    return names;
}

std::string joined(const std::vector<const char*>& words) {
    std::string text;
    for (size_t i = 0; i < words.size(); ++i) {
        if (i > 0) text += i + 1 == words.size() ? " or " : ", ";
        text += words[i];
    }
    return text;
}

using Values = std::map<std::string, std::vector<std::string>>;

void add_option(CLI::App& app, const Option& option, Values& values,
                std::map<std::string, bool>& flags) {
    if (option.value == Value::none) {
        app.add_flag(spelled(option), flags[option.name]);
        return;
    }
    CLI::Option* added = app.add_option(spelled(option), values[option.name]);
    // The option takes exactly one value: the next word, even if it looks like an option.
    added->expected(1)->allow_extra_args(false);
    added->multi_option_policy(option.repeated ? CLI::MultiOptionPolicy::TakeAll
                                               : CLI::MultiOptionPolicy::Throw);
}

}  // namespace

Arguments::Arguments(const Command& command, std::vector<std::string> words) : command_(command) {
    parse(std::move(words));
    if (has("help")) return;
    check_required();
    check_choices();
}

void Arguments::parse(std::vector<std::string> words) {
    CLI::App app;
    app.set_help_flag();
    app.allow_windows_style_options(false);  // "/data/my.grape" is a path there too
    std::map<std::string, bool> flags;
    Values values;
    for (const Option& option : all_options(command_)) add_option(app, option, values, flags);
    for (const Argument& argument : command_.arguments) {
        CLI::Option* added = app.add_option(argument.name, values[argument.name]);
        added->expected(argument.repeated ? -1 : 1)->allow_extra_args(argument.repeated);
    }
    shield(words);
    std::reverse(words.begin(), words.end());
    try {
        app.parse(words);
    } catch (const CLI::ExtrasError&) {
        words = app.remaining();
        unshield(words);
        throw unexpected(words);
    } catch (const CLI::ArgumentMismatch& error) {
        const std::string text = error.what();
        const bool twice = text.find("received") != std::string::npos;
        throw wrong(text.substr(0, text.find(':')) +
                    (twice ? ": may be given only once" : ": requires a value"));
    } catch (const CLI::ParseError& error) {
        throw wrong(error.what());
    }
    for (auto& [name, given] : values) {
        unshield(given);
        if (!given.empty()) values_[name] = std::move(given);
    }
    for (const auto& [name, given] : flags) {
        if (given) values_[name] = {"true"};
    }
}

// Returns the error for `words`, which match no argument or option of the command.
support::Failure Arguments::unexpected(const std::vector<std::string>& words) const {
    const auto option = std::find_if(words.begin(), words.end(),
                                     [](const std::string& word) { return word.starts_with('-'); });
    if (option == words.end()) {
        return wrong(support::cat("too many arguments: ", words.front(), command_.too_many));
    }
    const std::string typed = option->substr(0, option->find('='));
    std::vector<std::string> known;
    for (const Option& each : all_options(command_)) known.push_back(support::cat("--", each.name));
    const std::string advice = typed.size() > 3 ? support::did_you_mean(typed, known) : "";
    if (advice.empty()) return wrong("unknown option " + typed);
    return support::Failure(support::Exit::usage, support::cat("unknown option ", typed, advice));
}

void Arguments::check_required() const {
    for (const Argument& argument : command_.arguments) {
        if (argument.required && !has(argument.name)) {
            throw wrong(std::string(argument.name) + ": required (" + argument.help + ")");
        }
    }
}

void Arguments::check_choices() {
    const auto check = [&](const std::string& shown, const char* name,
                           const std::vector<const char*>& choices) {
        if (choices.empty() || !has(name)) return;
        for (std::string& given : values_[name]) {
            const auto known = std::find(choices.begin(), choices.end(),
                                         std::string_view(support::lowered(given)));
            if (known == choices.end()) {
                throw wrong(shown + ": expected " + joined(choices) + ", got '" + given + "'");
            }
            given = *known;
        }
    };
    for (const Option& option : command_.options) {
        check("--" + std::string(option.name), option.name, option.choices);
    }
    for (const Argument& argument : command_.arguments) {
        check(argument.name, argument.name, argument.choices);
    }
}

std::string Arguments::text(std::string_view name) const {
    return text_or(name, "");
}

std::string Arguments::text_or(std::string_view name, std::string other) const {
    const auto found = values_.find(std::string(name));
    return found == values_.end() ? other : found->second.front();
}

std::vector<std::string> Arguments::list(std::string_view name) const {
    const auto found = values_.find(std::string(name));
    return found == values_.end() ? std::vector<std::string>() : found->second;
}

std::optional<uint64_t> Arguments::number(std::string_view name, uint64_t least,
                                          uint64_t most) const {
    if (!has(name)) return std::nullopt;
    const std::string given = text(name);
    const std::optional<uint64_t> value = support::parse_number<uint64_t>(given);
    if (!value || *value < least || *value > most) {
        throw wrong(support::cat("--", name, ": expected a whole number from ", least, " to ", most,
                                 ", got '", given, "'"));
    }
    return value;
}

std::optional<double> Arguments::real(std::string_view name) const {
    if (!has(name)) return std::nullopt;
    const std::string given = text(name);
    const std::optional<double> value = support::parse_number<double>(given);
    if (!value || !std::isfinite(*value)) {
        throw wrong("--" + std::string(name) + ": expected a number, got '" + given + "'");
    }
    return value;
}

bool Arguments::has_one_of(std::initializer_list<const char*> options) const {
    const char* given = nullptr;
    for (const char* option : options) {
        if (!has(option)) continue;
        if (given != nullptr) {
            throw wrong(
                support::cat("--", given, " and --", option, ": only one of them is allowed"));
        }
        given = option;
    }
    return given != nullptr;
}

support::Failure Arguments::wrong(const std::string& what) const {
    return support::Failure(support::Exit::usage,
                            what + "; see `grape " + command_.name + " --help`");
}

}  // namespace grape::cli::syntax
