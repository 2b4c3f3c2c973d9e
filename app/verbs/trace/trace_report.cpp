#include "app/verbs/trace/trace_report.h"

#include "replay/model/coverage/trace_coverage.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

Coverage coverageOfEvents(const Context& c) {
    if (c.session.ranks().isExternal()) {
        return Coverage::none(Coverage::Limit::MissingData,
                              u"there is no message history, because Stopline did not start this job"_s);
    }
    return coverageOfTrace(c.session.recording().timeline());
}

void reportCoverageOfEvents(Context& c, bool isEmpty, const QString& claim) {
    const Coverage coverage = coverageOfEvents(c);
    c.reply.set(u"coverage", coverage.toJson());
    if (isEmpty) {
        c.print(negativeAnswer(claim, coverage));
    } else if (const QString note = noteOnCoverage(coverage); !note.isEmpty()) {
        c.print(u"note: "_s + note);
    }
}

} // namespace stopline::app
