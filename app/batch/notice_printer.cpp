#include "app/batch/notice_printer.h"

#include "app/script/text.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

NoticePrinter::NoticePrinter(const Dispatcher& dispatcher, JobEnd jobEnd) {
    const Uses<RankApi> session = dispatcher.session();
    const DispatchOptions& options = dispatcher.options();
    const auto printEnd = [session, &options](const QString& summary) {
        if (!session.ranks().retired()) {
            options.warn(u"job ended: %1"_s.arg(summary));
        } else if (options.interactive) { // a script gets one line, with the launcher's exit code
            options.warn(
                u"job ended: %1. Its checkpoints hold the allocation until `kill`, `run` or `quit`."_s.arg(
                    summary));
        }
    };
    if (jobEnd == JobEnd::Printed) {
        connect(session.events(), &SessionEvents::jobEnded, this, printEnd);
    }
    connect(session.events(), &SessionEvents::message, this,
            [&options](Severity severity, const QString& text, const QString& remedy) {
                if (severity != Severity::Info || options.verbose || options.interactive) {
                    options.warn(u"%1: %2%3"_s.arg(severityText(severity), text,
                                                   remedy.isEmpty() ? QString() : u" — "_s + remedy));
                }
            });
    connect(session.events(), &SessionEvents::departed, this, [&options](const Departure& departure) {
        const QString where = locationText(departure.where);
        options.warn(u"departure: rank %1 event %2: recorded %3, executed %4%5%6"_s.arg(
            rankText(departure.rank), QString::number(departure.event.value()), departure.recorded,
            departure.executed, where.isEmpty() ? QString() : u" at "_s + where, departure.memoryPart()));
    });
}

} // namespace stopline::app
