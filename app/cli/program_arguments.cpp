#include "app/cli/program_arguments.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/tasks/task.h"

#include <filesystem>
#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

struct StartingText {
    QString role;
    std::string bytes;
};

QString withHexadecimalBytes(const std::string& bytes) {
    QString shown;
    for (const char byte : bytes) {
        if (byte >= ' ' && byte <= '~') {
            shown += QLatin1Char(byte);
        } else {
            shown += u"\\x"_s + QString::fromLatin1(QByteArray(1, byte).toHex());
        }
    }
    return shown;
}

} // namespace

Result<QStringList> readArguments(int argc, char** argv) {
    QStringList arguments;
    std::vector<StartingText> texts;
    for (int i = 1; i < argc; ++i) {
        arguments << fromNative(argv[i]);
        texts.push_back({.role = u"the argument"_s, .bytes = argv[i]});
    }
    std::error_code ignored; // a deleted directory has no name to change
    texts.push_back({.role = u"the working directory"_s, .bytes = std::filesystem::current_path(ignored)});
    texts.push_back({.role = u"TMPDIR"_s, .bytes = qgetenv("TMPDIR").toStdString()});
    for (const auto& [role, bytes] : texts) {
        if (toNative(fromNative(bytes)) != bytes) {
            return failure(u"%1 '%2' is not UTF-8, so Stopline cannot pass it on. Use a name in UTF-8."_s.arg(
                role, withHexadecimalBytes(bytes)));
        }
    }
    return arguments;
}

} // namespace stopline::app
