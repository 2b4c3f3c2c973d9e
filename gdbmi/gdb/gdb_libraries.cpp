#include "gdbmi/gdb/gdb_libraries.h"

#include "tracelib/format/installed_copies.h"
#include "gdbmi/gdb/gdb_values.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::mi {

namespace {

QString pathOf(const Record& notification) {
    const Value& host = notification["host-name"];
    return toText((host.text().empty() ? notification["target-name"] : host).text());
}

} // namespace

bool isSystemPath(const QString& path) {
    // gdb adds this prefix for a process in another mount namespace, such as a container.
    if (const QLatin1StringView prefix("target:"); path.startsWith(prefix)) {
        return isSystemPath(path.mid(prefix.size()));
    }
    if (path.startsWith(QLatin1Char('['))) { // [vdso]
        return true;
    }
    if (path.contains(QLatin1StringView(kInstalledCopiesFolder.data(), std::ssize(kInstalledCopiesFolder)))) {
        return true;
    }
    for (const QLatin1StringView top : {QLatin1StringView("/lib"), QLatin1StringView("/usr/lib")}) {
        // /lib, /lib64, /libx32, but not /library
        for (const QLatin1StringView suffix :
             {QLatin1StringView("/"), QLatin1StringView("32/"), QLatin1StringView("64/"),
              QLatin1StringView("x32/"), QLatin1StringView("exec/")}) {
            if (path.startsWith(top) && QStringView(path).mid(top.size()).startsWith(suffix)) {
                return true;
            }
        }
    }
    return false;
}

bool isRuntimeLibrary(const QString& path) {
    return isSystemPath(path) || hasRuntimeName(path);
}

bool hasRuntimeName(const QString& path) {
    // By name, because the user's libraries share a directory with these in a conda or Spack environment.
    static const QRegularExpression names(QStringLiteral(
        "^(libstopline-|mca_|pmix_mca_|libmca_|libompi|libuc[cmpst]_|libevent_|libnl-|libpmi[x2]?[._]|"
        "libmpi_(mpifh|usempi|cxx|abi)|libmpich|"
        "lib(mpi|mpicxx|mpifort|open-pal|open-rte|prrte|hwloc|fabric|uc[cmpst]|ibverbs|rdmacm|efa|mlx5|psm2|numa|"
        "stdc[+][+]|gcc_s|gfortran|quadmath|gomp|atomic|[alt]san|ubsan|xml2|icu(uc|data)|iconv|lzma|z|udev)[.]so)"));
    // All ranks of a job ask about the same few paths.
    constexpr qsizetype kMostKnown = 4096;
    thread_local QHash<QString, bool> known;
    if (const auto found = known.constFind(path); found != known.cend()) {
        return *found;
    }
    if (known.size() == kMostKnown) {
        known.clear();
    }
    return known[path] = names.match(path.section(u'/', -1)).hasMatch();
}

bool isSanitizerFrame(const Frame& frame) {
    static const QRegularExpression names(QStringLiteral("^__+(asan|lsan|tsan|ubsan|sanitizer|interceptor)(_|::)"));
    return names.match(frame.function).hasMatch() || frame.file.contains(QLatin1StringView("/libsanitizer/"));
}

// Bytes that mean something in a regular expression, and all that are not ASCII, match as "any": exact enough
// for a path, and without a question of how many backslashes survive the command line of gdb.
QByteArray libraryPattern(const QString& path) {
    QByteArray pattern("^");
    bool inWide = false;
    for (const char c : path.toUtf8()) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte >= 0x80) {
            if (!inWide) {
                pattern += ".*";
            }
            inWide = true;
            continue;
        }
        inWide = false;
        const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                           c == '/' || c == '_' || c == '-';
        pattern += plain ? c : '.';
    }
    return pattern + '$';
}

QByteArray notSystemPattern() {
    // Differs from "/lib" or "/usr/lib" in one of their letters. A relative path cannot be the system's
    // either.
    return QByteArrayLiteral("^\\([^/[]\\|/\\([^lu]\\|l[^i]\\|li[^b]\\|u[^s]\\|us[^r]\\|usr[^/]\\|usr/\\("
                             "[^l]\\|l[^i]\\|li[^b]\\)\\)\\)");
}

bool isCxxLibrary(const QString& path) {
    return QStringView(path).sliced(path.lastIndexOf(u'/') + 1).startsWith(u"libstdc++.so");
}

void LibraryList::clear() {
    m_libraries.clear();
    m_runtimeCode.clear();
}

void LibraryList::expect(const QVector<Library>& libraries) {
    m_libraries = libraries; // shared unless it changes
    for (qsizetype i = 0; i < m_libraries.size(); ++i) {
        if (m_libraries.at(i).symbolsLoaded) {
            m_libraries[i].symbolsLoaded = false;
        }
    }
}

const Library* LibraryList::find(const QString& path) const {
    const auto found = std::find_if(m_libraries.begin(), m_libraries.end(),
                                    [&](const Library& library) { return library.path == path; });
    return found == m_libraries.end() ? nullptr : &*found;
}

void LibraryList::loaded(const Record& notification) {
    QString path = pathOf(notification);
    if (path.isEmpty()) {
        return;
    }
    const bool hasSymbols = notification["symbols-loaded"].text() == "1";
    const Library* listed = find(path);
    // A list from expect() stays shared with the other ranks while gdb only confirms it.
    if (listed == nullptr || listed->symbolsLoaded != hasSymbols) {
        unloaded(notification);
        m_libraries.append({path, hasSymbols});
    } else {
        path = listed->path;
        m_runtimeCode.remove(path);
    }
    if (hasRuntimeName(path) && !path.contains(u"/libstopline-")) {
        for (const Value& range : notification["ranges"].children()) {
            m_runtimeCode[path] = {range["from"].toUnsigned().value_or(0), range["to"].toUnsigned().value_or(0)};
        }
    }
}

void LibraryList::nameRuntime(Frame& frame) const {
    for (auto code = m_runtimeCode.begin(); code != m_runtimeCode.end() && frame.from.isEmpty(); ++code) {
        if (code->first <= frame.address && frame.address < code->second) {
            frame.from = code.key();
        }
    }
}

void LibraryList::unloaded(const Record& notification) {
    const QString path = pathOf(notification);
    m_libraries.removeIf([&](const Library& library) { return library.path == path; });
    m_runtimeCode.remove(path);
}

void LibraryList::setSymbolsLoaded(const QString& path) {
    for (Library& library : m_libraries) {
        if (library.path == path) {
            library.symbolsLoaded = true;
        }
    }
}

bool LibraryList::symbolsLoaded(const QString& path) const {
    const Library* library = find(path);
    return library && library->symbolsLoaded;
}

bool LibraryList::isUsers(const QString& path) const {
    // These JIT compilers have up to 600,000 symbols, which gdb would read again after each move.
    return !isRuntimeLibrary(path) && !path.contains(u"-packages/jaxlib/") && !path.contains(u"-packages/llvmlite/");
}

QStringList LibraryList::usersWithoutSymbols() const {
    QStringList paths;
    for (const Library& library : m_libraries) {
        if (!library.symbolsLoaded && isUsers(library.path)) {
            paths.append(library.path);
        }
    }
    return paths;
}

QString LibraryList::cxxWithoutSymbols() const {
    const auto found = std::find_if(m_libraries.begin(), m_libraries.end(), [](const Library& library) {
        return !library.symbolsLoaded && isCxxLibrary(library.path);
    });
    return found == m_libraries.end() ? QString() : found->path;
}

} // namespace stopline::mi
