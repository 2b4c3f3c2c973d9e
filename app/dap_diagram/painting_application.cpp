#include "app/dap_diagram/painting_application.h"

#include "app/dap_diagram/diagram_service.h"

#include <QDir>
#include <QFontDatabase>
#include <QGuiApplication>
#include <QPluginLoader>

#include <array>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;

namespace {

/// A bundle has its own plugins and fonts.
QString bundled(const QString& folder) {
    return QDir::cleanPath(QCoreApplication::applicationDirPath() + u"/../lib/stopline/"_s + folder);
}

/// The directory of a loadable plugin. QGuiApplication would abort without one.
Result<QString> findOffscreenPlugin() {
    QString problem = u"it is not installed (Debian: qt6-qpa-plugins)"_s;
    for (const QString& directory : QStringList{bundled(u"plugins"_s)} + QCoreApplication::libraryPaths()) {
        QPluginLoader loader(directory + u"/platforms/libqoffscreen.so"_s);
        if (loader.load()) {
            return QString(directory + u"/platforms"_s);
        }
        problem = loader.fileName().isEmpty() ? problem : loader.errorString();
    }
    return failure(u"The diagram needs Qt's offscreen plugin, but %1."_s.arg(problem));
}

void useBundledFont() {
    for (const QFileInfo& file : QDir(bundled(u"fonts"_s)).entryInfoList({u"*.ttf"_s})) {
        const int id = QFontDatabase::addApplicationFont(file.filePath());
        if (const QStringList families = QFontDatabase::applicationFontFamilies(id); !families.isEmpty()) {
            QGuiApplication::setFont(QFont(families.first()));
        }
    }
}

} // namespace

PaintingApplication startPaintingApplication(char* program) {
    // The application keeps these. They are arguments, because the job would inherit environment variables.
    static int count = 1;
    static std::array<QByteArray, 6> options{"-platform", "offscreen", "-platformtheme", "offscreen",
                                             "-platformpluginpath"};
    static std::array<char*, options.size() + 2> arguments{program};
    auto plain = std::make_unique<QCoreApplication>(count, arguments.data());
    const Result<QString> plugins = findOffscreenPlugin();
    if (!plugins) {
        return {std::move(plain), plugins.error()};
    }
    plain.reset();
    options.back() = QFile::encodeName(plugins.value());
    for (QByteArray& option : options) {
        arguments.at(std::size_t(count++)) = option.data();
    }
    return {std::make_unique<QGuiApplication>(count, arguments.data()), DiagramFactory([](Adapter& adapter) {
                useBundledFont();
                return std::make_unique<DiagramService>(adapter);
            })};
}

} // namespace stopline::app::dap
