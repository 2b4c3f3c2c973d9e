#include "replay/analyses/explain/inputs/input_files.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/input_text.h"
#include "tracelib/files/journal.h"

#include <QDir>
#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

bool InputFile::isText() const {
    return isKnown && source::isPlainText(bytes);
}

bool InputFile::hasSettings() const {
    constexpr std::size_t kMostBytes = 100'000;
    return isText() && bytes.size() <= kMostBytes;
}

QString InputFile::lineText(int line) const {
    constexpr qsizetype kWidth = 100;
    return u"%1:%2: %3"_s.arg(name, QString::number(line), explain::elided(stepAt(line, {}).source, kWidth));
}

explain::Step InputFile::stepAt(int line, const QString& text) const {
    explain::Step step{.role = explain::Step::Role::Cause,
                       .location = {path.isEmpty() ? name : path, line, line == 0 ? name : QString(), {}},
                       .text = text};
    if (const auto lines = source::inputLines(bytes); line > 0 && line <= std::ssize(lines)) {
        step.source = QString::fromStdString(source::tidyLine(lines[std::size_t(line - 1)]));
    }
    step.callers.emplace();
    return step;
}

QStringList settingsWhere(const std::vector<InputFile>& files,
                          const std::function<bool(std::string_view line)>& matches) {
    constexpr qsizetype kEnoughLines = 3; // each text takes a pass through its file
    QStringList found;
    for (const InputFile& file : files) {
        const auto lines = source::inputLines(file.hasSettings() ? std::string_view(file.bytes) : "");
        for (std::size_t i = 0; i < lines.size() && found.size() < kEnoughLines; ++i) {
            if (matches(lines[i])) {
                found << file.lineText(int(i) + 1);
            }
        }
    }
    return found;
}

std::vector<InputFile> readInputFiles(const files::Store& store, const QString& directory,
                                      const std::string& standardInput, const files::Store& examined) {
    constexpr std::uint64_t kMostBytes = 64 << 20;
    const QString prefix = QDir(directory).canonicalPath() + u'/';
    std::multimap<std::uint64_t, std::pair<std::string, files::FileState>> bySize;
    store.forEach(files::kInputs, [&](std::string_view host, const files::Path& path) {
        const auto read = store.get(files::kInputs, path);
        if (host.empty() && read && S_ISREG(read->mode) && read->size != 0 &&
            !QDir::match(u"*.py *.pyc *.so *.so.* help-*.txt"_s, fromNative(files::nameOf(path)))) {
            bySize.emplace(read->size, std::pair(std::string(path.view()), *read));
        }
    });
    // A saved run keeps its inputs among the originals too, so the examined job tells which ones are outputs.
    std::set<std::string> written;
    const bool isReplay = examined.settings().run != 0;
    examined.forEach(files::kOriginals, [&](std::string_view, const files::Path& path) {
        // Only a real change leaves a sample of the old contents.
        const files::FileState original = examined.get(files::kOriginals, path).value_or(files::FileState());
        const bool isKeptInput = isReplay && original.size != 0 && original.sample == 0 &&
                                 original.flags == 0 && examined.has(files::kInputs, path);
        if (!isKeptInput) {
            written.emplace(files::nameOf(path));
        }
    });
    std::vector<InputFile> inputs;
    if (!standardInput.empty()) {
        inputs.push_back({{}, u"standard input"_s, standardInput});
    }
    std::uint64_t total = 0;
    for (const auto& [size, entry] : bySize) {
        const files::Path path(entry.first);
        const QString name = fromNative(entry.first);
        InputFile input{name, name.startsWith(prefix) ? name.mid(prefix.size()) : name};
        files::Path contents;
        input.hasChanged = !files::Journal(store).findContents(path, entry.second, contents);
        QFile file(fromNative(contents.c_str()));
        input.size = size;
        total += size;
        input.isKnown = !input.hasChanged && total <= kMostBytes && file.open(QIODevice::ReadOnly);
        input.bytes = input.isKnown ? file.read(qint64(size)).toStdString() : "";
        // Fortran opens its outputs for reading too, and a backtrace reads the program.
        const bool isOutput =
            store.has(files::kOriginals, path) && written.contains(std::string(files::nameOf(path)));
        if (!isOutput && !input.bytes.starts_with("\177ELF")) {
            inputs.push_back(std::move(input));
        }
    }
    return inputs;
}

} // namespace stopline::replay
