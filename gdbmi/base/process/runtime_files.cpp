#include "gdbmi/base/process/runtime_files.h"

namespace stopline::process {

namespace {

bool hasNameWithPrefix(std::string_view path, std::string_view prefix) {
    return path.substr(path.rfind('/') + 1).starts_with(prefix);
}

} // namespace

bool isLibcFile(std::string_view path) {
    return hasNameWithPrefix(path, "libc.so") || hasNameWithPrefix(path, "libc-2.") ||
           hasNameWithPrefix(path, "libpthread");
}

bool isOpenMpFile(std::string_view path) {
    return hasNameWithPrefix(path, "libgomp") || hasNameWithPrefix(path, "libomp.") ||
           hasNameWithPrefix(path, "libomp-") || hasNameWithPrefix(path, "libiomp");
}

bool isPreloadedFile(std::string_view path) {
    return hasNameWithPrefix(path, "libstopline-");
}

} // namespace stopline::process
