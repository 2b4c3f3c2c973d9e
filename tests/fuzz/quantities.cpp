// A duration or a size that was accepted must be read back as the same from its plainest form. Blanks around
// it and its case must not matter, and an ambiguous form is never accepted.
#include "gdbmi/base/quantities/quantities.h"

#include <algorithm>
#include <cstdlib>

using namespace stopline::quantity;

namespace {

void require(bool condition) {
    if (!condition) {
        std::abort();
    }
}

std::string untidyForm(std::string text) {
    std::ranges::transform(text, text.begin(),
                           [](char one) { return one >= 'a' && one <= 'z' ? char(one - 'a' + 'A') : one; });
    return " \t" + text + "\u00a0\r\n";
}

void checkDuration(const std::string& text) {
    const auto time = durationOf(text, BareNumber::IsSeconds);
    require(durationOf(untidyForm(text), BareNumber::IsSeconds) == time);
    const auto withUnit = durationOf(text, BareNumber::IsRefused);
    require(!withUnit || withUnit == time);
    if (time) {
        require(time->count() >= 0 && *time <= kLongestDuration);
        require(!text.contains(',') && (std::ranges::count(text, ':') != 1 || text.contains('-')));
        require(durationOf(std::to_string(time->count()) + "ns", BareNumber::IsRefused) == time);
        const auto whole = wholeSecondsOf(text);
        require(whole && *whole >= *time && *whole - *time < std::chrono::seconds(1));
    }
}

void checkSize(const std::string& text) {
    const auto bytes = bytesOf(text);
    require(bytesOf(untidyForm(text)) == bytes);
    if (bytes) {
        require(!text.contains(',') && bytesOf(std::to_string(*bytes)) == bytes);
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(reinterpret_cast<const char*>(data), size);
    checkDuration(text);
    checkSize(text);
    return 0;
}
