#include "gdbmi/debuginfo/demangling.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cxxabi.h>
#include <memory>

namespace stopline::debuginfo {

std::string readableTypeName(const std::string& mangled) {
    // GCC marks the types that are local to a file with a star.
    const char* name = mangled.c_str() + (mangled.starts_with('*') ? 1 : 0);
    const std::unique_ptr<char, void (*)(void*)> text(abi::__cxa_demangle(name, nullptr, nullptr, nullptr),
                                                      std::free);
    return text != nullptr ? text.get() : mangled;
}

std::string withoutRustEscapes(std::string_view demangled) {
    constexpr std::string_view kBeforeHash = "::h";
    constexpr std::size_t kHashDigits = 16;
    const std::size_t hash = demangled.rfind(kBeforeHash);
    if (hash == std::string_view::npos || demangled.size() != hash + kBeforeHash.size() + kHashDigits ||
        demangled.find_first_not_of("0123456789abcdef", hash + kBeforeHash.size()) !=
            std::string_view::npos) {
        return std::string(demangled);
    }
    using Escape = std::pair<std::string_view, std::string_view>;
    static constexpr std::array kEscapes = std::to_array<Escape>({{"_$LT$", "<"},
                                                                  {"$LT$", "<"},
                                                                  {"$GT$", ">"},
                                                                  {"$LP$", "("},
                                                                  {"$RP$", ")"},
                                                                  {"$RF$", "&"},
                                                                  {"$BP$", "*"},
                                                                  {"$C$", ","},
                                                                  {"$u20$", " "},
                                                                  {"$u27$", "'"},
                                                                  {"$u2b$", "+"},
                                                                  {"$u3b$", ";"},
                                                                  {"$u5b$", "["},
                                                                  {"$u5d$", "]"},
                                                                  {"_$u7b$", "{"},
                                                                  {"$u7b$", "{"},
                                                                  {"$u7d$", "}"},
                                                                  {"..", "::"}});
    std::string readable;
    for (std::string_view rest = demangled.substr(0, hash); !rest.empty();) {
        // Only a part of the path that begins with an escape gets an underscore before it.
        const bool beginsPart = readable.empty() || readable.ends_with("::");
        const auto* escape = std::ranges::find_if(kEscapes, [&](const Escape& one) {
            return rest.starts_with(one.first) && (beginsPart || !one.first.starts_with('_'));
        });
        const Escape next = escape != kEscapes.end() ? *escape : Escape(rest.substr(0, 1), rest.substr(0, 1));
        readable += next.second;
        rest.remove_prefix(next.first.size());
    }
    return readable;
}

} // namespace stopline::debuginfo
