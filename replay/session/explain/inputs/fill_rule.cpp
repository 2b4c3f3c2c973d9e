// A binary input has a NaN or a fill value. A chain can lose it, as in an interpolation or a shrinking time
// step.
#include "gdbmi/base/native/native_text.h"
#include "replay/causes/explanation/output_files.h"
#include "replay/session/explain/input_rules.h"
#include "replay/session/explain/inputs/job_inputs.h"
#include "tracelib/files/journal.h"

#include <QFile>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool isDataFile(const QString& path) {
    QFile file(path);
    return file.open(QIODevice::ReadOnly) && file.read(4) != "\177ELF" && !explain::isTextFile(path);
}

QStringList fillValuesIn(const files::Store& store, QDeadlineTimer deadline) {
    constexpr int kMostFiles = 32;
    QStringList lines;
    int count = 0;
    store.forEach(files::kInputs, [&](std::string_view host, const files::Path& path) {
        const auto read = store.get(files::kInputs, path);
        // A restart file can be replaced later. Fortran also opens the outputs that it updates for reading.
        const bool isUpdated = store.get(files::kOriginals, path).value_or(files::FileState()).sample != 0;
        files::Path contents;
        if (!host.empty() || !read || !S_ISREG(read->mode) || isUpdated || deadline.hasExpired() ||
            !files::Journal(store).findContents(path, *read, contents) ||
            !isDataFile(fromNative(contents.c_str())) || ++count > kMostFiles) {
            return;
        }
        const data_files::Element found =
            explain::askAboutFile({data_files::Request::Kind::FindFill, contents.c_str()}, deadline).element;
        if (found.isReal()) {
            lines << u"%1 is %2"_s.arg(explain::elementText(fromNative(files::nameOf(path)), found),
                                       explain::elementValueText(found.type, found.value));
        }
    });
    lines.sort();
    return lines;
}

} // namespace

Task<> listFillValues(Inquest& inquest) {
    using enum explain::Symptom;
    const JobInputs* inputs = co_await JobInputs::of(inquest);
    const explain::Symptom kind = inquest.result.kind;
    if (!inputs->store() || !inquest.result.verdicts.empty() ||
        (kind != Failure && kind != Nan && kind != Number)) {
        co_return Unit{};
    }
    const std::function<QStringList()> search =
        std::bind_front(fillValuesIn, *inputs->store(), QDeadlineTimer(inquest.deadline.remainingTime() / 4));
    const QStringList lines = co_await Inquest::inBackground(search);
    if (!lines.isEmpty()) {
        addInputFact(
            inquest,
            u"Input files have a NaN or a common fill value, first here. The program may mask them:"_s,
            lines);
    }
    co_return Unit{};
}

} // namespace stopline::replay
