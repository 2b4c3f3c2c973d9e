#include "gdbmi/base/native/native_text.h"

#include <algorithm>

namespace stopline {

namespace {

/// The UTF-8 of U+10FE80 to U+10FEFF is this, then 0xb8 + the byte's two high bits, then 0x80 + its other
/// bits.
constexpr std::string_view kEscapePrefix = "\xf4\x8f";
constexpr std::size_t kEscapeBytes = 4;
constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf"; // Qt drops it at the start of a text

unsigned byteAt(std::string_view text, std::size_t at) {
    return static_cast<unsigned char>(text[at]);
}

bool isContinuation(char byte) {
    return (static_cast<unsigned char>(byte) & 0xc0U) == 0x80;
}

bool startsWithEscape(std::string_view text) {
    return text.size() >= kEscapeBytes && text.starts_with(kEscapePrefix) && (byteAt(text, 2) | 1U) == 0xbb &&
           isContinuation(text[3]);
}

std::size_t bytesAnnouncedBy(unsigned lead) {
    if (lead < 0xe0) {
        return 2;
    }
    return lead < 0xf0 ? 3 : 4;
}

/// Of the first character; 0 if the text does not start with valid UTF-8.
std::size_t characterBytes(std::string_view text) {
    const unsigned lead = byteAt(text, 0);
    if (lead < 0x80) {
        return 1;
    }
    const std::size_t length = bytesAnnouncedBy(lead);
    if (lead < 0xc2 || lead > 0xf4 || text.size() < length ||
        !std::ranges::all_of(text.substr(1, length - 1), isContinuation)) {
        return 0;
    }
    const unsigned second = byteAt(text, 1);
    const bool overlong = (lead == 0xe0 && second < 0xa0) || (lead == 0xf0 && second < 0x90);
    const bool noCharacter = (lead == 0xed && second > 0x9f) || (lead == 0xf4 && second > 0x8f);
    return overlong || noCharacter ? 0 : length;
}

} // namespace

std::string escapeBytes(std::string_view bytes) {
    std::string text;
    text.reserve(bytes.size());
    while (!bytes.empty()) {
        const std::size_t length = characterBytes(bytes);
        if (length != 0 && !startsWithEscape(bytes) && !(text.empty() && bytes.starts_with(kByteOrderMark))) {
            text += bytes.substr(0, length);
            bytes.remove_prefix(length);
            continue;
        }
        text += kEscapePrefix;
        text += static_cast<char>(0xb8U | byteAt(bytes, 0) >> 6U);
        text += static_cast<char>(0x80U | (byteAt(bytes, 0) & 0x3fU));
        bytes.remove_prefix(1);
    }
    return text;
}

bool hasEscapes(std::string_view text) {
    return text.find(kEscapePrefix) != std::string_view::npos;
}

std::size_t unescapeBytes(std::string_view text, char* out) {
    std::size_t size = 0;
    while (!text.empty()) {
        const bool escape = startsWithEscape(text);
        out[size++] = escape ? static_cast<char>(byteAt(text, 2) << 6U | (byteAt(text, 3) & 0x3fU)) : text[0];
        text.remove_prefix(escape ? kEscapeBytes : 1);
    }
    return size;
}

std::string unescapeBytes(std::string_view text) {
    std::string bytes(text);
    if (hasEscapes(text)) {
        bytes.resize(unescapeBytes(text, bytes.data()));
    }
    return bytes;
}

QString fromNative(std::string_view bytes) {
    const bool ascii = std::ranges::all_of(bytes, [](unsigned char byte) { return byte < 0x80; });
    return ascii ? QString::fromLatin1(QByteArrayView(bytes)) : QString::fromStdString(escapeBytes(bytes));
}

std::string toNative(const QString& text) {
    return unescapeBytes(text.toStdString());
}

} // namespace stopline
