// Findings and chains as files.
#include "app/dispatch/context.h"
#include "app/script/program_path.h"
#include "app/verbs/share/shared_text.h"
#include "app/verbs/trace/finding_update.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/checks/report/html_parts.h"
#include "replay/analyses/explain/answer/presentation.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/files/own_output.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/model/describe/words.h"
#include "replay/model/output/output_file.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QByteArray exportedFindings(UsesAll session, const QString& file) {
    CheckReport report;
    report.command = publicCommandOf(session.job().launch());
    report.timeline = &session.recording().timeline();
    report.findings = session.findings().findings();
    report.suppressed = session.findings().suppressed().size();
    report.unchecked = session.findings().unchecked();
    report.program = programPath(session.job().launch());
    if (file.endsWith(u".html")) {
        return htmlReport(report);
    }
    return file.endsWith(u".sarif") ? sarifReport(report) : findingsAsText(session).toUtf8();
}

QByteArray chainPage(UsesAll session) {
    QString html = htmlHead(u"Stopline: the origin of a value"_s, publicCommandOf(session.job().launch())) +
                   u"<pre>%1</pre>"_s.arg(htmlText(chainAsText(session)));
    int number = 0;
    for (const OriginLink& link : session.origin().chain().links) {
        const FindingSource source{link.location.file, link.location.line, link.location.function};
        html += u"<section><h2>%1. %2 <small>rank %3</small></h2><p>%4: %5</p>%6</section>\n"_s.arg(
            QString::number(++number), htmlText(source.shortText()), rankText(link.rank),
            htmlText(link.value), htmlText(link.what), sourceExcerpt(source));
    }
    return (html + u"</body></html>\n"_s).toUtf8();
}

QByteArray exportedExplanation(UsesAll session, const QString& file) {
    const explain::Explanation& result = *session.explainer().explanation();
    return file.endsWith(u".html") ? explain::htmlPage(result, publicCommandOf(session.job().launch()))
                                   : explain::textLines(result).join(u'\n').toUtf8() + '\n';
}

const OutputKind& exportedKind(const QString& file) {
    if (file.endsWith(u".html")) {
        return kHtmlOutput;
    }
    return file.endsWith(u".sarif") ? kSarifOutput : kTextReportOutput;
}

QString whyNotExport(const Context& c) {
    if (c.line.words.value(0) == u"explanation") {
        if (c.session.explainer().explanation() == nullptr) {
            return u"there is no explanation; `explain` makes one"_s;
        }
        if (c.line.words.value(1).endsWith(u".sarif")) {
            return u"an explanation is exported as text or as HTML"_s;
        }
        return {};
    }
    if (c.line.words.value(0) != u"chain") {
        return c.session.recording().hasEvents() ? QString() : u"there is no run yet"_s;
    }
    if (c.session.origin().chain().links.isEmpty()) {
        return u"there is no chain; `origin` starts one"_s;
    }
    if (c.line.words.value(1).endsWith(u".sarif")) {
        return u"a chain is exported as text or as HTML"_s;
    }
    return {};
}

Task<> exportVerb(Context& c) {
    const bool chain = c.line.words.first() == u"chain";
    const QString path = c.line.words.last();
    const bool findings = c.line.words.first() == u"findings";
    if (findings) {
        co_await updateFindings(c, c.session.findings());
    }
    QByteArray bytes;
    if (findings) {
        bytes = exportedFindings(c.session, path);
    } else if (!chain) {
        bytes = exportedExplanation(c.session, path);
    } else if (path.endsWith(u".html")) {
        bytes = chainPage(c.session);
    } else {
        bytes = chainAsText(c.session).toUtf8();
    }
    if (const Status written = writeOutput(path, exportedKind(path), bytes); !written) {
        co_return failure(u"%1 cannot be written: %2"_s.arg(path, written.error().text));
    }
    noteExportedFile(path);
    c.print(u"Exported the %1 to %2."_s.arg(c.line.words.first(), path));
    c.reply.set(u"file", path);
    co_return Unit{};
}

} // namespace

void addExportVerb(Registry& registry) {
    registry.add(
        {.usage = u"export findings|chain|explanation FILE",
         .help = u"write the findings, the origin chain or the explanation as text; as a page if "
                 u"FILE ends in .html; "
                 u"findings also as .sarif; waits",
         .example = u"export findings findings.html",
         .arguments = {arg::required(
                           arg::Keyword, u"findings|chain|explanation",
                           u"`%1` is not expected here; usage: export findings|chain|explanation FILE"),
                       arg::required(arg::File)},
         .spelling = Spelling::FirstKeyword,
         .waits = true,
         .whyNot = whyNotExport,
         .handler = exportVerb});
}

} // namespace stopline::app
