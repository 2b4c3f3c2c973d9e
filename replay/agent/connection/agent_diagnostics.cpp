#include "replay/agent/connection/agent_diagnostics.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/protocol/commands.h"

namespace stopline::agent {

namespace {

/// Null for a channel that is not logged.
const char* loggedNameOf(Channel channel) {
    switch (channel) {
    case Channel::Config:
        return "config";
    case Channel::Command:
        return "command";
    case Channel::Rewind:
        return "rewind";
    case Channel::State:
        return "state";
    case Channel::Fault:
        return "fault";
    default:
        return nullptr;
    }
}

/// Only those of the small commands, which are numbers. A request to save a rank has a secret key.
std::string textOfArguments(std::string_view encoded) {
    constexpr std::size_t kMostBytes = 4 * sizeof(std::uint64_t);
    std::string text;
    if (encoded.size() <= kMostBytes) {
        for (std::uint64_t number = 0; wire::take(encoded, number);) {
            text += ' ' + std::to_string(number);
        }
    }
    return text;
}

} // namespace

void connectDiagnostics(Connection& window, const Fields& config) {
    diagnostics::setAssertionHandler([&window](const std::string& text) {
        window.send(Channel::Fault,
                    Fields{{"code", "assertion"}, {"text", text}, {"remedy", "Please report this bug."}});
        window.flushFor(2000);
    });
    if (unsignedField(config, "log", 0) != 0) {
        diagnostics::setLogSink([&window](std::string_view source, std::string_view text) {
            window.send(Channel::Log, diagnostics::encodeLogLine(source, text));
        });
    }
}

void logFrame(const char* direction, Channel channel, std::string_view body) {
    const char* name = loggedNameOf(channel);
    if (diagnostics::logIsOn && name != nullptr) {
        std::string text;
        std::string arguments;
        for (const auto& [field, value] : decodeFields(body)) {
            if (field == Command::kArguments) {
                arguments = textOfArguments(value);
            } else if (field != "history") { // it has a secret key
                text += diagnostics::joinText(" ", field, "=", value);
            }
        }
        STOPLINE_LOG(direction, " ", name, text, arguments);
    }
}

} // namespace stopline::agent
