#include "app/dap_diagram/painting_application.h"

#include "app/cli/qt_platform.h"
#include "app/dap_diagram/diagram_service.h"

#include <QFile>
#include <QGuiApplication>
#include <QPluginLoader>

#include <array>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;

namespace {

/// The directory of a loadable plugin. QGuiApplication would abort without one.
Result<QString> findOffscreenPlugin() {
    QString problem = u"it is not installed (Debian: qt6-qpa-plugins)"_s;
    for (const QString& directory : QCoreApplication::libraryPaths()) {
        QPluginLoader loader(directory + u"/platforms/libqoffscreen.so"_s);
        if (loader.load()) {
            return QString(directory + u"/platforms"_s);
        }
        problem = loader.fileName().isEmpty() ? problem : loader.errorString();
    }
    return failure(u"The diagram needs Qt's offscreen plugin, but %1."_s.arg(problem));
}

} // namespace

PaintingApplication startPaintingApplication(char* program) {
    // The application keeps these. They are arguments, because the job would inherit environment variables.
    static int count = 1;
    static std::array<QByteArray, 6> options{"-platform", "offscreen", "-platformtheme", "offscreen",
                                             "-platformpluginpath"};
    static std::array<char*, options.size() + 2> arguments{program};
    useBundledQt();
    auto plain = std::make_unique<QCoreApplication>(count, arguments.data());
    const Result<QString> plugins = findOffscreenPlugin();
    if (!plugins) {
        return {std::move(plain), plugins.error()};
    }
    plain.reset();
    useBundledQt(); // Qt has dropped the plugin path with the application
    options.back() = QFile::encodeName(plugins.value());
    for (QByteArray& option : options) {
        arguments.at(std::size_t(count++)) = option.data();
    }
    return {std::make_unique<QGuiApplication>(count, arguments.data()),
            DiagramFactory([](Adapter& adapter) { return std::make_unique<DiagramService>(adapter); })};
}

} // namespace stopline::app::dap
