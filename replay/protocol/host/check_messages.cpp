#include "replay/protocol/host/check_messages.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/proc_files.h"

#include <algorithm>
#include <fcntl.h>
#include <tuple>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// The rest of the line after the first `begin`, up to the first of the `ends`. Empty without `begin`.
std::string textAfter(std::string_view text, std::string_view begin,
                      std::initializer_list<std::string_view> ends = {}) {
    constexpr std::size_t kLongest = 300;
    const std::size_t at = text.find(begin);
    text = at == std::string_view::npos ? std::string_view() : text.substr(at + begin.size(), kLongest);
    for (const std::string_view end : ends) {
        text = text.substr(0, text.find(end));
    }
    return std::string(text.substr(0, text.find('\n')));
}

std::string describeAddressError(std::string kind, std::string_view report) {
    for (const auto& [word, access] : {std::pair("\nREAD of size ", "read"), {"\nWRITE of size ", "write"}}) {
        if (const std::string size = textAfter(report, word, {" "}); !size.empty()) {
            kind.append(", a ").append(access).append(" of size ").append(size);
        }
    }
    if (const std::size_t mark = report.find("<== Memory access"); mark != std::string_view::npos) {
        const std::string_view line = report.substr(report.rfind('\n', mark) + 1);
        const std::string relation = textAfter(textAfter(line, "at offset "), " ", {" this variable"});
        return kind + " that " + relation + " '" + textAfter(line, "'", {"'"}) + "'";
    }
    // An address between two globals is described for both. The nearer one is named.
    std::string place;
    for (std::size_t at = 0; (at = report.find(" is located ", at)) != std::string_view::npos; ++at) {
        const std::string one =
            textAfter(report.substr(at), " is located ", {" [", " defined in", " of thread"});
        if (place.empty() ||
            std::strtoul(one.c_str(), nullptr, 10) < std::strtoul(place.c_str(), nullptr, 10)) {
            place = one;
        }
    }
    return place.empty() ? kind : kind + ", " + place;
}

/// "FILE:LINE: FUNCTION: Assertion 'CONDITION' failed."
std::string describeLibraryAssertion(const std::string& condition, std::string_view line) {
    const bool isIndex = line.find("operator[]") != std::string_view::npos;
    return (isIndex ? "index out of range in operator[] (" : "a precondition does not hold (") + condition +
           ")";
}

} // namespace

std::vector<CheckMessage> parseCheckMessages(std::string_view output) {
    constexpr std::size_t kLongestReport = 64 << 10;
    std::vector<CheckMessage> messages;
    while (!output.empty()) {
        const std::string_view line = output.substr(0, output.find('\n'));
        std::string text;
        const auto has = [&](std::string_view begin, std::initializer_list<std::string_view> ends = {}) {
            text = textAfter(line, begin, ends);
            return !text.empty();
        };
        if (has("Fortran runtime error: ")) {
            messages.push_back({"gfortran", text});
        } else if (has(": runtime error: ")) {
            messages.push_back({std::string(kUndefinedSanitizer), text});
        } else if (has("ERROR: AddressSanitizer: ", {" on 0x", " on address 0x", " on unknown", ":"})) {
            messages.push_back({std::string(kAddressSanitizer),
                                describeAddressError(text, output.substr(0, kLongestReport))});
        } else if (has(": Assertion '", {"' failed"})) {
            messages.push_back({"libstdc++", describeLibraryAssertion(text, line)});
        } else if (has(": Assertion `", {"' failed"})) {
            messages.push_back({"assert", "`" + text + "` is false"});
        } else if (line.starts_with("Error: attempt to ")) { // _GLIBCXX_DEBUG wraps its lines
            text = output.substr(0, std::min(output.find(".\n"), line.size() + 200));
            std::erase(text, '\n');
            messages.push_back({"libstdc++", textAfter(text, "Error: ")});
        }
        output.remove_prefix(std::min(line.size() + 1, output.size()));
    }
    return messages;
}

std::string ErrorOutput::take(int pid) {
    constexpr off_t kKeptBytes = 64 << 10; // the library reads the end too
    constexpr off_t kMostBytes = 64 << 20;
    const std::string path = process::descriptorLink(pid, STDERR_FILENO);
    const FileDescriptor handle(::open(path.c_str(), O_PATH | O_CLOEXEC));
    const std::string own = process::ownDescriptorLink(handle.get());
    if (!process::linkTarget(own).starts_with("/memfd:stopline-errors")) {
        return {}; // the program has put a file of its own there
    }
    const FileDescriptor file(::open(own.c_str(), O_RDWR | O_CLOEXEC));
    if (file.get() < 0) {
        return {};
    }
    const off_t end = std::max(::lseek(file.get(), 0, SEEK_END), m_position);
    m_position = std::max(m_position, end - kMostBytes);
    std::string text(static_cast<std::size_t>(end - m_position), '\0');
    std::ignore = ::pread(file.get(), text.data(), text.size(), m_position);
    text.resize(text.rfind('\n') + 1);
    m_position += std::ssize(text);
    if (m_position > kKeptBytes) {
        ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, m_position - kKeptBytes);
    }
    m_tail += text;
    m_tail.erase(0, m_tail.size() - std::min<std::size_t>(m_tail.size(), kKeptBytes));
    return text;
}

std::optional<CheckMessage> ErrorOutput::lastWords() const {
    std::vector<CheckMessage> messages = parseCheckMessages(m_tail);
    std::erase_if(messages, [](const CheckMessage& one) { return one.tool == kUndefinedSanitizer; });
    return messages.empty() ? std::nullopt : std::optional(messages.front());
}

std::string ErrorOutput::lastLine() const {
    const std::string text = '\n' + m_tail.substr(0, m_tail.find_last_not_of(" \n") + 1);
    return textAfter(text.substr(text.rfind('\n')), "\n");
}

} // namespace stopline::agent
