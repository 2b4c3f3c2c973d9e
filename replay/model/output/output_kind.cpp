#include "replay/model/output/output_kind.h"

#include <QRegularExpression>

#include <algorithm>
#include <array>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Each byte is one character of the subject.
bool bytesMatch(const QByteArray& bytes, const QString& pattern) {
    return QRegularExpression(pattern).match(QString::fromLatin1(bytes)).hasMatch();
}

bool isHtmlReport(const OutputSample& file) {
    return file.head.startsWith("<!DOCTYPE html>\n") && file.head.contains("</style>\n<title>Stopline");
}

/// The keys are sorted, so the tool follows the results.
bool isSarifReport(const OutputSample& file) {
    return bytesMatch(file.head, uR"(\A\{\s*"\$schema": "[^"]*sarif)"_s) &&
           bytesMatch(file.tail, uR"("driver": \{\s*"name": "Stopline")"_s);
}

bool isTextReport(const OutputSample& file) {
    const QString chain = uR"(\A1\. \[[\d:]+\] .*  .*  )"_s;
    const QString explanation = uR"(\A(Symptom: |Could not decide:|No symptom found( so far)?\.\n))"_s;
    const QString totals =
        uR"((\A|\n)(no findings|((, )?\d+ (error|warning|note)s?)+)(, \d+ suppressed)?\n\z)"_s;
    const QString findings = uR"(\A(no findings|not checked: |(.*: )?(error|warning|note): ))"_s;
    return bytesMatch(file.head, chain) || bytesMatch(file.head, explanation) ||
           (bytesMatch(file.head, findings) && bytesMatch(file.tail, totals));
}

bool isChromeExport(const OutputSample& file) {
    return file.head.startsWith(R"({"displayTimeUnit":"ns","otherData":{"command":)");
}

bool isDebugLog(const OutputSample& file) {
    return bytesMatch(file.head, uR"(\A[\d:.]+ \[debugger\] Stopline debug log)"_s);
}

/// A raster image does not name its maker. A drawing or a document must be one of Qt's.
bool isPicture(const OutputSample& file) {
    static const std::array formats{uR"(\x89PNG\r\n\x1a\n)"_s,
                                    uR"(\xff\xd8\xff)"_s,
                                    uR"(BM[\s\S]{4}\x00{4})"_s,
                                    uR"(P[4-6]\n\d+ \d+\n)"_s,
                                    uR"(II\*\x00)"_s,
                                    uR"(RIFF[\s\S]{4}WEBP)"_s,
                                    uR"(<\?xml [\s\S]*<desc>Generated with Qt</desc>)"_s,
                                    uR"(%PDF-[\s\S]*/Producer \(\xfe\xff\x00Q\x00t)"_s};
    return std::ranges::any_of(
        formats, [&file](const QString& format) { return bytesMatch(file.head, uR"(\A)"_s + format); });
}

/// NumPy itself ends the header with a comma, so a program's own arrays do not match.
bool isNpyExport(const OutputSample& file) {
    return bytesMatch(file.head, uR"(\A\x93NUMPY\x01\x00[\s\S]{2}\{'descr': [^}]*\)\})"_s);
}

bool isCsvExport(const OutputSample& file) {
    return bytesMatch(file.head, uR"(\Arank,((index\d+,)*value|visit,event,thread,value(,value\d+)*)\n)"_s);
}

} // namespace

const OutputKind kHtmlOutput{u"HTML report of Stopline", isHtmlReport};
const OutputKind kSarifOutput{u"SARIF report of Stopline", isSarifReport};
const OutputKind kTextReportOutput{u"text report of Stopline", isTextReport};
const OutputKind kChromeOutput{u"Chrome export of Stopline", isChromeExport};
const OutputKind kDebugLogOutput{u"debug log", isDebugLog};
const OutputKind kPictureOutput{u"picture of Stopline", isPicture};
const OutputKind kNpyOutput{u".npy export of Stopline", isNpyExport};
const OutputKind kCsvOutput{u"CSV export of Stopline", isCsvExport};
const OutputKind kScratchOutput{u"temporary file", [](const OutputSample&) { return true; }};

} // namespace stopline::replay
