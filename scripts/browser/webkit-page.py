#!/usr/bin/python3
"""A WebKit whose data is on the disk, for WebKitWebDriver: the browser that comes with the driver keeps none of it. Argument: its profile."""
import sys

import gi

gi.require_version("Gtk", "3.0")
gi.require_version("WebKit2", "4.1")
from gi.repository import Gtk, WebKit2  # noqa: E402

profile = sys.argv[1]
manager = WebKit2.WebsiteDataManager(base_data_directory=f"{profile}/data", base_cache_directory=f"{profile}/cache")
context = WebKit2.WebContext(website_data_manager=manager)
context.set_automation_allowed(True)


def show(view):
    view.get_settings().set_javascript_can_open_windows_automatically(True)
    view.connect("create", lambda opener, _action: show(WebKit2.WebView(related_view=opener)))
    window = Gtk.Window(default_width=1100, default_height=800)
    window.add(view)
    window.show_all()
    view.connect("close", lambda _view: window.destroy())
    return view


def make_view(*_):
    return show(WebKit2.WebView(web_context=context, is_controlled_by_automation=True))


def started(_context, session):
    info = WebKit2.ApplicationInfo()
    info.set_name("webkit-page.py")
    info.set_version(WebKit2.get_major_version(), WebKit2.get_minor_version(), WebKit2.get_micro_version())
    session.set_application_info(info)
    session.connect("create-web-view", make_view)


context.connect("automation-started", started)
Gtk.main()
