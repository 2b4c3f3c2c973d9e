#include "tests/gui/suite.h"

#include <QApplication>
#include <QFileInfo>
#include <QMap>
#include <QTest>

namespace {

QMap<QString, stopline::test::SuiteFactory>& suites() {
    static QMap<QString, stopline::test::SuiteFactory> registered;
    return registered;
}

} // namespace

bool stopline::test::registerSuite(const char* sourceFile, SuiteFactory factory) noexcept {
    suites().insert(QFileInfo(QString::fromUtf8(sourceFile)).fileName().remove(QStringLiteral("_test.cpp")),
                    factory);
    return true;
}

int main(int argc, char** argv) {
    const QApplication application(argc, argv);
    QApplication::setAttribute(Qt::AA_Use96Dpi);
    QStringList arguments = QApplication::arguments();
    const auto factory = suites().value(arguments.value(1));
    if (factory == nullptr) {
        qCritical("usage: %s SUITE [Qt Test options]\nsuites: %s", argv[0],
                  qPrintable(suites().keys().join(u' ')));
        return 2;
    }
    arguments.removeAt(1);
    return QTest::qExec(factory().get(), arguments);
}
