#include "tracelib/preload/rank/python/frame_reader.h"

#include "tracelib/format/logs/data_log.h"

#include <algorithm>
#include <bit>
#include <climits>
#include <cstdlib>
#include <fcntl.h>
#include <string_view>
#include <sys/stat.h>

namespace stopline::preload {

namespace {

// Of a string object.
constexpr std::uint64_t kLengthOffset = 16;
constexpr std::uint64_t kStateOffset = 32;
constexpr unsigned kAsciiBit = 0x40;

constinit char directoryAtStart[PATH_MAX] = {};

/// Removes "." and "dir/.." from an absolute path.
void normalise(char* path) {
    char* out = path;
    for (const char* in = path; *in != '\0';) {
        const std::size_t length = 1 + std::strcspn(in + 1, "/");
        if (const std::string_view part(in, length); part == "/..") {
            const std::size_t slash = std::string_view(path, out).rfind('/');
            out = slash != std::string_view::npos ? path + slash : path;
        } else if (part != "/." && part != "/") {
            std::memmove(out, in, length);
            out += length;
        }
        in += length;
    }
    *out = '\0';
}

/// In UTF-8.
unsigned continuationBytes(std::uint32_t point) {
    if (point < 0x80) {
        return 0;
    }
    if (point < 0x800) {
        return 1;
    }
    return point < 0x10000 ? 2 : 3;
}

} // namespace

bool isInstalledPath(const char* path) {
    return std::string_view(path).starts_with("/usr/lib/") ||
           std::ranges::any_of(
               std::array{"/site-packages/", "/dist-packages/", "/lib/python3", "/lib64/python3"},
               [path](const char* part) { return std::strstr(path, part) != nullptr; });
}

void FrameReader::noteStartDirectory() {
    if (directoryAtStart[0] == '\0') {
        kernel(SYS_getcwd, directoryAtStart, sizeof directoryAtStart);
    }
}

const char* FrameReader::startDirectory() {
    return directoryAtStart;
}

PythonObject FrameReader::codeOf(const void* frame) {
    return fromWord<PythonObject>(member<Word>(frame, python.layout.frameCode) & ~Word{7});
}

int FrameReader::instructionOf(const void* frame, PythonObject code) {
    if (python.layout.minor < 11) {
        return member<int>(frame, python.layout.frameInstruction) * (python.layout.minor == 9 ? 1 : 2);
    }
    return int(member<Word>(frame, python.layout.frameInstruction) - toWord(code) -
               Word(python.layout.codeInstructions));
}

PythonObject FrameReader::variableOf(PythonObject frameObject, std::size_t index) {
    constexpr std::uint64_t kFrameOfObject = 24;
    const void* frame = python.layout.minor < 11 ? frameObject : member<void*>(frameObject, kFrameOfObject);
    return member<PythonObject>(frame, python.layout.frameVariables + index * sizeof(PythonObject));
}

const char* FrameReader::charactersOf(PythonObject text) {
    const bool ascii = (member<unsigned>(text, kStateOffset) & kAsciiBit) != 0;
    const int asciiHeader = python.layout.minor < 12 ? 48 : 40;
    const int unicodeHeader = python.layout.minor < 12 ? 72 : 56;
    return static_cast<const char*>(text) + (ascii ? asciiHeader : unicodeHeader);
}

void FrameReader::encode(PythonObject text, std::span<char> utf8) {
    const std::size_t width = member<unsigned>(text, kStateOffset) >> 2U & 7U;
    const char* characters = charactersOf(text);
    std::size_t used = 0;
    for (std::size_t i = 0; i < member<std::size_t>(text, kLengthOffset) && used + 5 < utf8.size(); ++i) {
        const auto point = unsigned(read(std::uint64_t(toWord(characters + i * width)), width));
        const bool isRawByte = point >= 0xdc80 && point <= 0xdcff; // of a file name that is not UTF-8
        const unsigned further = isRawByte ? 0 : continuationBytes(point);
        utf8[used++] = char(further == 0 ? point : 0xff80U >> further | point >> (6 * further));
        for (unsigned rest = further; rest-- > 0;) {
            utf8[used++] = char(0x80U | (point >> (6 * rest) & 0x3fU));
        }
    }
    utf8[used] = '\0';
}

void FrameReader::fileOf(PythonObject code, std::span<char> path) {
    auto* const file = member<PythonObject>(code, python.layout.codeFile);
    encode(file, path);
    if (path[0] == '<' || path[0] == '\0') {
        return;
    }
    const auto existsIn = [&](const char* directory) {
        if (const std::size_t length = std::strlen(directory); length + 8 < path.size()) {
            std::memcpy(path.data(), directory, length);
            path[length] = '/';
            encode(file, path.subspan(length + 1));
        }
        struct stat status {};
        return kernel(SYS_newfstatat, AT_FDCWD, path.data(), &status) == 0;
    };
    if (char current[trace::PythonRule::kTextBytes];
        path[0] != '/' && !existsIn(directoryAtStart) &&
        (kernel(SYS_getcwd, current, sizeof current) < 0 || !existsIn(current))) {
        existsIn(directoryAtStart);
    }
    normalise(path.data());
}

void FrameReader::nameOf(PythonObject code, std::span<char> name) {
    encode(member<PythonObject>(code, python.layout.codeFile + sizeof(PythonObject)), name);
}

void FrameReader::qualifiedNameOf(PythonObject code, std::span<char> name) {
    const std::uint64_t distance = (python.layout.minor < 11 ? 1 : 2) * sizeof(PythonObject);
    encode(member<PythonObject>(code, python.layout.codeFile + distance), name);
}

CodeFacts FrameReader::examine(PythonObject code) {
    char file[trace::PythonRule::kTextBytes];
    char name[256];
    fileOf(code, file);
    nameOf(code, name);
    const std::uint64_t key = trace::chainHash(
        trace::chainHash(mixKey(1, firstLineOf(code)), file, std::strlen(file)), name, std::strlen(name));
    CodeFacts facts{};
    facts.key = key & (UINT64_MAX >> 3U);
    facts.hasFile = file[0] == '/';
    facts.isUsers = file[0] == '/' && !isInstalledPath(file);
    facts.isExpression = name[0] == '<' && std::strcmp(name, "<module>") != 0;
    return facts;
}

CodeFacts FrameReader::factsOf(PythonObject code) {
    // Another code object can take the address of one that was freed, and so can its file name.
    auto* const file = member<PythonObject>(code, python.layout.codeFile);
    const auto length = member<Word>(file, kLengthOffset);
    const char* end = charactersOf(file) + length;
    // Three short chains, because each MPI call waits for this.
    const std::uint64_t hash =
        mixKey(toWord(code), length << 32 | firstLineOf(code)) +
        mixKey(mixKey(1, toWord(file)), member<Word>(end - 16, 0)) +
        mixKey(mixKey(2, member<Word>(code, python.layout.codeFile + sizeof(PythonObject))),
               member<Word>(end - 8, 0));
    return std::bit_cast<CodeFacts>(
        m_facts.get(hash, [&] { return std::bit_cast<std::uint64_t>(examine(code)); }));
}

} // namespace stopline::preload
