#include "gdbmi/base/diagnostics/assertion.h"

#include "gdbmi/base/diagnostics/debug_log.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>

namespace stopline::diagnostics {

namespace {

std::function<void(const std::string&)>& assertionHandler() {
    static std::function<void(const std::string&)> handler;
    return handler;
}

} // namespace

const bool assertionsOn = STOPLINE_ASSERTIONS != 0;

void setAssertionHandler(std::function<void(const std::string&)> handler) {
    assertionHandler() = std::move(handler);
}

void failAssertion(const char* condition, const char* invariant, const char* file, int line) {
    const std::string_view path = file;
    const std::string text =
        joinText("assertion failed in ", program_invocation_short_name, " at ",
                 path.substr(path.rfind('/') + 1), ":", line, ": ", invariant, " (", condition, ")");
    std::fprintf(stderr, "%s\n", text.c_str());
    STOPLINE_LOG(text);
    if (assertionHandler()) {
        assertionHandler()(text);
    }
    std::abort();
}

} // namespace stopline::diagnostics
