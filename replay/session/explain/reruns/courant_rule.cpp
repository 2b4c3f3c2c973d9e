// The input has a Courant number above 1. Implicit schemes allow that, so a second job decides.
#include "gdbmi/source/input_text.h"
#include "replay/session/explain/input_rules.h"
#include "replay/session/explain/reruns/private_jobs.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct CourantNumber {
    const InputFile* file;
    int line;
    std::string_view text; ///< within the file's bytes
};

std::optional<CourantNumber> largeCourantNumberIn(const InputFile& file) {
    // As `cfl`, `cflFactor`, `cour_no` or `maxCo`. A key such as `cfl_limit` or `ncfl` belongs to a check
    // instead.
    static const QRegularExpression kKey(
        uR"(^(\w+_)?(cfl|cour(ant)?|maxco)_?(no|num(ber)?|fac(tor)?|coeff?|par)?$)"_s,
        QRegularExpression::CaseInsensitiveOption);
    int number = 0;
    for (const std::string_view whole :
         source::inputLines(file.hasSettings() ? std::string_view(file.bytes) : "")) {
        ++number;
        const std::string_view line = source::withoutComment(whole);
        for (const std::string_view key : source::inputKeys(line)) {
            const auto values = source::inputNumbers(line.substr(std::size_t(key.data() - line.data())));
            if (QString::fromStdString(std::string(key)).contains(kKey) && !values.empty() &&
                source::valueOfNumber(values.front().text) > 1) {
                return CourantNumber{&file, number, values.front().text};
            }
        }
    }
    return std::nullopt;
}

Task<> testCourantNumber(Inquest& inquest, const JobInputs& inputs, CourantNumber large) {
    constexpr double kShareOfBudget = 0.3;
    const QString stable = u"0.4"_s;
    const InputFile& file = *large.file;
    const auto offset = std::size_t(large.text.data() - file.bytes.data());
    const PrivateJobs::Contents unchanged;
    const PrivateJobs::Contents lowered{
        {file.path, std::string(file.bytes).replace(offset, large.text.size(), stable.toStdString())}};
    inquest.setActivity(u"running the job with a smaller Courant number"_s);
    PrivateJobs jobs(inquest, inputs, kShareOfBudget);
    const PrivateJobs::Outcome changed = co_await jobs.run(lowered);
    const PrivateJobs::Outcome control = co_await jobs.run(unchanged);
    if (changed.cures(control)) {
        // That confirms nothing: with a fixed number of steps, the job may end before another fault shows.
        explain::Verdict verdict{
            u"This Courant number is above 1, where most explicit schemes are unstable."_s};
        verdict.steps << file.stepAt(large.line, u"a Courant number, by its key"_s);
        verdict.evidence =
            u"In a second job with %1 in a private copy of %2, the symptom is gone."_s.arg(stable, file.name);
        inquest.addFirstVerdict(verdict);
    }
    co_return Unit{};
}

} // namespace

Task<> explainCourantNumber(Inquest& inquest) {
    const JobInputs* inputs = co_await JobInputs::of(inquest);
    std::optional<CourantNumber> large;
    for (const InputFile& file : inputs->files()) {
        large = large ? large : largeCourantNumberIn(file);
    }
    if (!large || !inquest.result.verdicts.empty() || !inquest.request.output.isEmpty()) {
        co_return Unit{};
    }
    const bool hasSymptom = co_await hasTestableSymptom(inquest);
    if (!hasSymptom) {
        co_return Unit{};
    }
    const Status tested = co_await attempt(testCourantNumber(inquest, *inputs, *large));
    if (!tested) {
        inquest.note(u"%1 seems to be a Courant number above 1. A smaller one was not tested: %2"_s.arg(
            large->file->lineText(large->line), tested.error().text));
    }
    co_return Unit{};
}

} // namespace stopline::replay
